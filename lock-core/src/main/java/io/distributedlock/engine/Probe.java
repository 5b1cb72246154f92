package io.distributedlock.engine;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.support.Causes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the store whether it grants locks: a claim on a dedicated lock, retried until the reply timeout. That timeout is
 * counted in ticks of the timer, so it does not elapse while this JVM gets no CPU time.
 */
final class Probe {

    static final Duration TICK = Duration.ofMillis(250);

    private static final long TICKS = ReplyTimeout.DURATION.dividedBy(TICK);

    /** A wrong password is tried once a second, because the store may log each attempt. */
    private static final int TICKS_AFTER_REJECTION = 4;

    /** Whatever a probe leaves in the store expires after this time. */
    private static final Duration LEASE = Duration.ofSeconds(5);

    private final LockBackend backend;
    private final LockClaim claim;
    private final Runnable onReply;
    private int ticks;
    private volatile boolean needsAttempt = true;
    private volatile boolean ended;
    private volatile @Nullable Throwable failure;
    private volatile @Nullable Throwable rejection;

    /** The claim is shared, so that the store has to write it even if an earlier probe still holds the lock. */
    Probe(LockBackend backend, String lock, String holder, Runnable onReply) {
        this.backend = backend;
        this.claim = LockClaim.exclusive(lock, holder, LEASE, new HolderInfo("outage probe", "", "lock-timer"))
                .shared(0);
        this.onReply = onReply;
    }

    /** @return false once the probe has failed */
    boolean tick() {
        if (ticks++ >= TICKS && !backend.isQueued(claim.name())) {
            return false;
        }
        if (needsAttempt && (rejection == null || ticks % TICKS_AFTER_REJECTION == 0)) {
            needsAttempt = false;
            send(() -> backend.acquire(claim)).whenComplete((grant, thrown) -> replied(thrown));
        }
        return true;
    }

    private void replied(@Nullable Throwable thrown) {
        if (thrown != null) {
            Throwable cause = Causes.unwrap(thrown);
            failure = cause;
            rejection = backend.isOutage(cause) ? rejection : cause;
            needsAttempt = true;
        } else if (!ended) { // a withdrawn claim ends without the store
            onReply.run();
        }
    }

    /** Clients sometimes report a rejected login as a broken connection, so one rejected attempt decides. */
    boolean isRejected() {
        return rejection != null;
    }

    /** {@code null} if the store did not reply. */
    @Nullable
    Throwable failure() {
        return rejection == null ? failure : rejection;
    }

    void end() {
        ended = true;
        send(() -> backend.release(claim, Duration.ZERO));
    }

    /** A backend that throws is treated like a request that failed. */
    private static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
        return CompletableFuture.completedFuture(request).thenCompose(Supplier::get);
    }
}
