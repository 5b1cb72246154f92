package io.distributedlock.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Blocks an application's thread until a future is complete, and does nothing else on that thread.
 *
 * <p>The methods of {@link CompletableFuture} cooperate with a {@code ForkJoinPool}: they run the thread's queued tasks, which
 * could re-enter the caller's locks or wait for them, and they throw when the pool cannot start a spare thread.
 */
public final class Blocking {

    private Blocking() {}

    /** Like {@link CompletableFuture#get()}. */
    public static <T extends @Nullable Object> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
        if (!future.isDone()) {
            endOf(future).await();
        }
        return future.get();
    }

    /** Like {@link CompletableFuture#get(long, java.util.concurrent.TimeUnit)}. */
    public static <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!future.isDone() && !endOf(future).await(NANOSECONDS.convert(timeout), NANOSECONDS)) {
            throw new TimeoutException();
        }
        return future.get();
    }

    /** Like {@link CompletableFuture#join()}: an interrupt does not end the wait, and its flag is restored afterwards. */
    public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        awaitUninterruptibly(future, Duration.ofNanos(Long.MAX_VALUE));
        return future.join();
    }

    /**
     * Waits for any outcome. An interrupt does not end the wait, and its flag is restored afterwards.
     *
     * @return whether the future is complete
     */
    public static boolean awaitUninterruptibly(CompletableFuture<?> future, Duration timeout) {
        if (future.isDone()) {
            return true;
        }
        CountDownLatch end = endOf(future);
        long until = Environment.SYSTEM.nanoTime() + NANOSECONDS.convert(timeout);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return end.await(until - Environment.SYSTEM.nanoTime(), NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static CountDownLatch endOf(CompletableFuture<?> future) {
        CountDownLatch end = new CountDownLatch(1);
        Object unused = future.whenComplete((value, failure) -> end.countDown());
        return end;
    }
}
