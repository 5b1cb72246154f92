package io.distributedlock.spi.support;

import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Repeats releases that failed, after pauses that double. Those whose pause has grown to a second wait together: one of them is
 * sent each second, and all others when it succeeds. So a store that is away for long is not flooded.
 */
public final class ReleaseRetries {

    /** Between two attempts of the releases that wait together. */
    public static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private record Release(Supplier<CompletableFuture<?>> request, BooleanSupplier isWanted) {}

    private final Alarms alarms;
    private final Supplier<RandomGenerator> random;

    // guarded by this
    private final List<Release> waiting = new ArrayList<>();
    private boolean planned;

    /** @param alarms start each attempt */
    public ReleaseRetries(Alarms alarms) {
        this(alarms, Environment.SYSTEM::random);
    }

    /**
     * For tests that have to be repeatable.
     *
     * @param alarms start each attempt
     * @param random supplies the jitter, on the thread that needs it
     */
    public ReleaseRetries(Alarms alarms, Supplier<RandomGenerator> random) {
        this.alarms = alarms;
        this.random = random;
    }

    /**
     * Repeats a release until it succeeds.
     *
     * @param request sends it; must not block
     * @param isWanted asked before each attempt: {@code false} ends the attempts
     * @param pause before the first of them
     */
    public void repeat(Supplier<CompletableFuture<?>> request, BooleanSupplier isWanted, Duration pause) {
        later(new Release(request, isWanted), pause);
    }

    private void later(Release release, Duration pause) {
        if (pause.compareTo(LONGEST_PAUSE) < 0) {
            long jittered = (long) (pause.toNanos() * random.get().nextDouble(0.5, 1.5));
            alarms.set(jittered, () -> send(release, pause.multipliedBy(2)));
            return;
        }
        synchronized (this) {
            waiting.add(release);
            plan();
        }
    }

    private synchronized void plan() {
        if (!planned && !waiting.isEmpty()) {
            planned = true;
            alarms.set(LONGEST_PAUSE.toNanos(), this::sendAny);
        }
    }

    /** By chance, because the store may refuse only some of them. */
    private void sendAny() {
        Release any;
        synchronized (this) {
            planned = false;
            waiting.removeIf(release -> !release.isWanted.getAsBoolean());
            if (waiting.isEmpty()) {
                return;
            }
            any = waiting.remove(random.get().nextInt(waiting.size()));
            plan();
        }
        send(any, LONGEST_PAUSE).thenRun(() -> takeAll().forEach(release -> send(release, LONGEST_PAUSE)));
    }

    private synchronized List<Release> takeAll() {
        List<Release> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    private CompletableFuture<?> send(Release release, Duration nextPause) {
        if (!release.isWanted.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(release.request)
                .thenCompose(request -> request.get())
                .whenComplete((had, failure) -> {
                    if (failure != null) {
                        later(release, nextPause);
                    }
                });
    }
}
