package io.distributedlock.benchmarks.growth;

import io.distributedlock.Lease;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Calls of 10 instances wait for a semaphore whose permits are all taken, until they time out. */
final class FullSemaphore implements Measurement {

    private static final int INSTANCES = 10;
    private static final int PERMITS = 10;
    private static final int UNRELATED = 20;
    private static final Duration ARRIVAL = Duration.ofSeconds(2);
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration OVERDUE = Duration.ofSeconds(20);

    /** Time for the claims to be removed, which is part of the cost. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    private static final String GRANTED = "granted";

    private final Instances instances;
    private final Counters counters;
    private final CountingRelay relay;

    FullSemaphore(Instances instances, Counters counters, CountingRelay relay) {
        this.instances = instances;
        this.counters = counters;
        this.relay = relay;
    }

    @Override
    public Line measure(int size) throws Exception {
        List<LockEngine> engines = instances.first(INSTANCES);
        LockRequest request = LockRequest.of("export:" + size).permits(PERMITS).waitTime(WAIT);
        List<Lease> holders = hold(engines, PERMITS, _ -> request);
        List<Lease> unrelated = hold(engines, UNRELATED, number -> LockRequest.of("other:" + size + ":" + number));
        long requestsBefore = counters.requests();
        long bytesBefore = relay.bytes();

        Outcomes outcomes = call(engines, request, size);
        Thread.sleep(SETTLE.toMillis());

        double requests = (counters.requests() - requestsBefore) / (double) size;
        double bytes = (relay.bytes() - bytesBefore) / (double) size;
        long unfinished = size - outcomes.total();
        long granted = outcomes.count(GRANTED);
        String ended = outcomes.text() + (unfinished == 0 ? "" : Line.count(unfinished) + " unfinished; ");
        boolean allTimedOut = outcomes.count(LockNotAcquiredException.class.getSimpleName()) == size;
        long lostPermits = releaseAndCountLost(holders);
        long lost = releaseAndCountLost(unrelated);
        return new Line(
                Line.load(Part.WAITERS, size),
                Line.decimal(requests) + " per call",
                Line.size(bytes) + " per call",
                ended
                        + (lostPermits == 0 ? "" : lostPermits + " permits lost; ")
                        + "%d of %d unrelated locks lost".formatted(lost, UNRELATED),
                lostPermits == 0 ? granted : 0,
                !allTimedOut || lost + lostPermits > 0);
    }

    private static List<Lease> hold(List<LockEngine> engines, int count, IntFunction<LockRequest> requests) {
        return IntStream.range(0, count)
                .mapToObj(number -> engines.get(number % engines.size())
                        .acquireAsync(requests.apply(number))
                        .join())
                .toList();
    }

    private static Outcomes call(List<LockEngine> engines, LockRequest request, int size) throws InterruptedException {
        Outcomes outcomes = new Outcomes();
        CountDownLatch ended = new CountDownLatch(size);
        long start = System.nanoTime();
        for (int i = 0; i < size; i++) {
            LockSupport.parkNanos(start + ARRIVAL.toNanos() * i / size - System.nanoTime());
            var _ = engines.get(i % engines.size())
                    .acquireAsync(request)
                    .thenAccept(_ -> outcomes.add(GRANTED))
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            outcomes.add(failure);
                        }
                        ended.countDown();
                    });
        }
        // The caller reports calls that have not ended by then.
        boolean _ = ended.await(WAIT.plus(OVERDUE).toSeconds(), TimeUnit.SECONDS);
        return outcomes;
    }

    /** A lock also counts as lost if the store does not confirm its release. */
    private static long releaseAndCountLost(List<Lease> leases) {
        List<CompletableFuture<Boolean>> confirmed = leases.stream()
                .map(lease -> lease.releaseAsync()
                        .toCompletableFuture()
                        .thenApply(outcome -> outcome == ReleaseOutcome.RELEASED)
                        .completeOnTimeout(false, OVERDUE.toSeconds(), TimeUnit.SECONDS))
                .toList();
        return confirmed.stream().filter(each -> !each.join()).count();
    }
}
