package io.distributedlock.spi.support;

import io.distributedlock.internal.Backoff;
import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Retries failed releases with exponential backoff. Releases whose backoff has reached one second share a queue: one of
 * them is sent each second, and all others follow when it succeeds. This avoids flooding a store during a long outage.
 */
public final class ReleaseRetries {

    /** The maximum backoff, which is also the interval between attempts from the shared queue. */
    public static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private static final Backoff AT_LIMIT = new Backoff(LONGEST_PAUSE, LONGEST_PAUSE);

    private record Release(Supplier<CompletableFuture<?>> request, BooleanSupplier isWanted) {}

    private final Alarms alarms;
    private final Supplier<RandomGenerator> random;

    // guarded by this
    private final List<Release> waiting = new ArrayList<>();
    private boolean scheduled;

    /** @param alarms schedules the attempts */
    public ReleaseRetries(Alarms alarms) {
        this(alarms, Environment.SYSTEM::random);
    }

    /**
     * Creates an instance for tests that must be repeatable.
     *
     * @param alarms schedules the attempts
     * @param random supplies the jitter, on the thread that needs it
     */
    public ReleaseRetries(Alarms alarms, Supplier<RandomGenerator> random) {
        this.alarms = alarms;
        this.random = random;
    }

    /**
     * Retries a release until it succeeds.
     *
     * @param request sends the release; must not block
     * @param isWanted checked before each attempt: {@code false} ends the retries
     * @param pause the delay before the first retry
     */
    public void repeat(Supplier<CompletableFuture<?>> request, BooleanSupplier isWanted, Duration pause) {
        retryLater(new Release(request, isWanted), new Backoff(pause, LONGEST_PAUSE));
    }

    private void retryLater(Release release, Backoff backoff) {
        if (!backoff.isAtLimit()) {
            alarms.set(backoff.jitteredNanos(random.get()), () -> send(release, backoff.next()));
            return;
        }
        synchronized (this) {
            waiting.add(release);
            schedule();
        }
    }

    private synchronized void schedule() {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            alarms.set(LONGEST_PAUSE.toNanos(), this::sendAny);
        }
    }

    /** Picks a release at random, because the store may refuse only some of them. */
    private void sendAny() {
        Release any;
        synchronized (this) {
            scheduled = false;
            waiting.removeIf(release -> !release.isWanted.getAsBoolean());
            if (waiting.isEmpty()) {
                return;
            }
            any = waiting.remove(random.get().nextInt(waiting.size()));
            schedule();
        }
        send(any, AT_LIMIT).thenRun(() -> takeAll().forEach(release -> send(release, AT_LIMIT)));
    }

    private synchronized List<Release> takeAll() {
        List<Release> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    private CompletableFuture<?> send(Release release, Backoff nextBackoff) {
        if (!release.isWanted.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(release.request)
                .thenCompose(request -> request.get())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        retryLater(release, nextBackoff);
                    }
                });
    }
}
