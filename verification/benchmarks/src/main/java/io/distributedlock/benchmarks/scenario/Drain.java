package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.measure.HeapGuard;
import io.distributedlock.benchmarks.measure.Slice;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.server.CommandCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Queues threads behind a held lock, releases it, and measures the time until each has acquired and released it. */
final class Drain {

    /** With few waiters, one drain is too short to time, so drains are repeated to reach about this many hand-offs. */
    private static final int MIN_HAND_OFFS = 128;

    private static final long SETTLE_MILLIS = 150;
    private static final int LIMIT_SECONDS = 60;

    private final List<LockClient> clients;
    private final String name;
    private final int waiters;
    private final CommandCounts counts;
    private final List<Double> commandsPerHandOff = new ArrayList<>();
    private HeapGuard guard = new HeapGuard();

    Drain(List<LockClient> clients, String name, int waiters, CommandCounts counts) {
        this.clients = clients;
        this.name = name;
        this.waiters = waiters;
        this.counts = counts;
    }

    List<Double> commandsPerHandOff() {
        return commandsPerHandOff;
    }

    Slice slice() throws Exception {
        guard = guard.next();
        int drains = Math.max(1, MIN_HAND_OFFS / waiters);
        double seconds = 0;
        long commands = 0;
        int granted = 0;
        for (int i = 0; i < drains; i++) {
            WaiterGroup group = new WaiterGroup(guard);

            long before = counts.now();
            seconds += group.drain();
            commands += counts.now() - before;
            granted += group.granted.get();
            group.leave();
        }
        commandsPerHandOff.add(commands / (double) granted);
        String remark = granted == drains * waiters
                ? guard.violations().first()
                : "failed: only %d of %d waiters got the lock within %d s"
                        .formatted(granted, drains * waiters, LIMIT_SECONDS);
        return new Slice(seconds, List.of((long) granted), guard.violations().count(), remark);
    }

    /** The holder and the waiters of one drain. */
    private final class WaiterGroup {

        private final HeapGuard guard;
        private final Mutex holder = clients.getFirst().mutex(name);
        private final int holderNumber = waiters + 1;
        private final AtomicInteger granted = new AtomicInteger();
        private final CountDownLatch ended = new CountDownLatch(waiters);
        private final CountDownLatch measured = new CountDownLatch(1);
        private final List<Thread> threads = new ArrayList<>();

        WaiterGroup(HeapGuard guard) throws Exception {
            this.guard = guard;
            guard.entered(holderNumber, holder.acquire());
            CountDownLatch begun = new CountDownLatch(waiters);
            for (int i = 0; i < waiters; i++) {
                int number = i + 1;
                Mutex mutex = clients.get(i % clients.size()).mutex(name);
                threads.add(Threads.platform().newThread(() -> {
                    begun.countDown();
                    passThrough(mutex, number);
                    awaitMeasured();
                }));
            }
            threads.forEach(Thread::start);
            begun.await();
            // Give their requests time to reach the store.
            Thread.sleep(SETTLE_MILLIS + waiters);
        }

        private void passThrough(Mutex mutex, int number) {
            try {
                guard.entered(number, mutex.acquire());
                guard.left(number);
                mutex.release();
                granted.incrementAndGet();
            } catch (Exception _) {
                // Not counted as granted; the shortfall is reported.
                return;
            } finally {
                ended.countDown();
            }
        }

        /** Keeps the thread alive like a pooled thread, because ending it would cost more than a hand-off. */
        private void awaitMeasured() {
            try {
                measured.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /** Joins the threads so that none exits during another adapter's turn. Skipped if some are still waiting. */
        void leave() throws InterruptedException {
            measured.countDown();
            if (ended.getCount() == 0) {
                for (Thread thread : threads) {
                    thread.join();
                }
            }
        }

        double drain() throws Exception {
            guard.left(holderNumber);
            long start = System.nanoTime();
            holder.release();
            ended.await(LIMIT_SECONDS, TimeUnit.SECONDS);
            return (System.nanoTime() - start) / 1e9;
        }
    }
}
