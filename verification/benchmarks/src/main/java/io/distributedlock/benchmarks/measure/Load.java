package io.distributedlock.benchmarks.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Runs threads that repeat a step for a short time. */
public final class Load {

    /** How long to wait for the last thread to finish. Longer than the maximum wait for a lock. */
    private static final long STRAGGLER_SECONDS = 130;

    private Load() {}

    /** What a thread repeats. */
    public interface Step {

        /** Runs the step once. An exception counts as a failure. */
        void run() throws Exception;
    }

    /**
     * Runs a slice.
     *
     * @param threads the thread factory
     * @param count the number of threads
     * @param steps creates each thread's step from its zero-based index
     * @param seconds the duration of the slice
     * @return the result, with zero violations because this method does not check for them
     */
    public static Slice run(ThreadFactory threads, int count, IntFunction<Step> steps, double seconds) {
        CountDownLatch ready = new CountDownLatch(count);
        CountDownLatch go = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(count);
        Failures failures = new Failures();
        long[] grants = new long[count];
        long[] end = new long[1];
        for (int i = 0; i < count; i++) {
            int number = i;
            Step step = steps.apply(i);
            threads.newThread(() -> {
                        try {
                            ready.countDown();
                            go.await();
                            grants[number] = repeat(step, end[0], failures);
                        } catch (InterruptedException _) {
                            failures.add("interrupted");
                        } finally {
                            done.countDown();
                        }
                    })
                    .start();
        }
        try {
            ready.await();
            end[0] = System.nanoTime() + (long) (seconds * 1e9);
            go.countDown();
            if (!done.await((long) seconds + STRAGGLER_SECONDS, TimeUnit.SECONDS)) {
                failures.add("%d threads did not finish".formatted(done.getCount()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            failures.add("interrupted");
        }
        List<Long> all = new ArrayList<>();
        for (long granted : grants) {
            all.add(granted);
        }
        return new Slice(seconds, all, 0, failures.text());
    }

    /** Returns the number of steps completed in time. A failed step is not counted, and the loop continues. */
    private static long repeat(Step step, long end, Failures failures) throws InterruptedException {
        long completed = 0;
        while (System.nanoTime() - end < 0) {
            try {
                step.run();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                failures.add(e.toString());
                continue;
            }
            if (System.nanoTime() - end <= 0) {
                completed++;
            }
        }
        return completed;
    }
}
