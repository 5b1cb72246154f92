package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A store whose connection can be down (requests fail) or unresponsive (requests are silently dropped). Records the
 * requests.
 */
final class SwitchableBackend implements LockBackend {

    enum Line {
        UP,
        DOWN,
        UNRESPONSIVE,
        /** The store replies with an error, as to a wrong password. */
        REJECTING,
        /** The request arrives, but the reply is lost. */
        REPLIES_LOST
    }

    private final LockBackend store;
    volatile Line line = Line.UP;
    volatile @Nullable Duration session;
    volatile UnaryOperator<CompletableFuture<LockInfo>> inspecting = UnaryOperator.identity();
    volatile UnaryOperator<CompletableFuture<List<Renewal>>> renewing = UnaryOperator.identity();
    volatile boolean ranges = true;
    volatile Consumer<LockClaim> onAcquire = _ -> {};
    volatile Predicate<String> isQueued = _ -> false;
    /** What the engine has registered with {@link #onPossibleLoss}. */
    volatile Consumer<Duration> lossListener = _ -> {};

    private volatile CompletableFuture<Void> pause = CompletableFuture.completedFuture(null);
    private volatile Executor delayed = Runnable::run;
    final List<String> requests = new ArrayList<>();
    final List<LockClaim> acquires = new ArrayList<>();
    final List<List<LockGrant>> renewals = new ArrayList<>();
    final List<LockClaim> releases = new ArrayList<>();

    SwitchableBackend(LockBackend store) {
        this.store = store;
    }

    /** Delays all replies from now on. Requests still arrive immediately. */
    void delay(ManualTime time, Duration delay) {
        delayed = delay.isZero() ? Runnable::run : reply -> time.schedule(reply, delay.toNanos(), NANOSECONDS);
    }

    /** Holds back claims, as Redis does after a restart. */
    void pause(ManualTime time, Duration length) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        pause = end;
        time.schedule(() -> end.complete(null), length.toNanos(), NANOSECONDS);
        lossListener.accept(length);
    }

    @Override
    public void onPossibleLoss(Consumer<Duration> listener) {
        lossListener = listener;
    }

    private <T> CompletableFuture<T> through(Supplier<CompletableFuture<T>> request) {
        Executor replies = delayed;
        return arrived(request).whenCompleteAsync((_, _) -> {}, replies);
    }

    private <T> CompletableFuture<T> arrived(Supplier<CompletableFuture<T>> request) {
        return switch (line) {
            case UP -> request.get();
            case DOWN -> CompletableFuture.failedFuture(new IllegalStateException("Connection refused"));
            case REJECTING -> CompletableFuture.failedFuture(new SecurityException("Wrong password"));
            case UNRESPONSIVE -> new CompletableFuture<>();
            case REPLIES_LOST ->
                request.get()
                        .thenCompose(
                                _ -> CompletableFuture.failedFuture(new IllegalStateException("Connection reset")));
        };
    }

    @Override
    public boolean isOutage(Throwable failure) {
        return failure instanceof IllegalStateException;
    }

    @Override
    public boolean isQueued(String name) {
        return isQueued.test(name) || !pause.isDone();
    }

    @Override
    public String description() {
        return "Test store at nowhere:1";
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
        acquires.add(claim);
        requests.add("acquire");
        onAcquire.accept(claim);
        LockClaim cut = cut(ranges ? claim : claim.withTokens(1));
        return pause.thenCompose(_ -> through(() -> store.acquire(cut)));
    }

    @Override
    public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        renewals.add(grants);
        List<LockGrant> cut = grants.stream()
                .map(grant -> grant.renewedWith(cut(grant.claim()).leaseTime()))
                .toList();
        return renewing.apply(through(() -> store.renew(cut)));
    }

    private LockClaim cut(LockClaim claim) {
        Duration longest = session;
        return longest != null && longest.compareTo(claim.leaseTime()) < 0 ? claim.withLeaseTime(longest) : claim;
    }

    @Override
    public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
        releases.add(claim);
        requests.add("release");
        return through(() -> store.release(claim, keep));
    }

    @Override
    public CompletableFuture<LockInfo> inspect(String name) {
        return inspecting.apply(through(() -> store.inspect(name)));
    }

    @Override
    public CompletableFuture<Long> forceRelease(String name) {
        return through(() -> store.forceRelease(name));
    }

    @Override
    public CompletableFuture<BackendStatus> check() {
        return through(store::check);
    }

    @Override
    public void close() {}
}
