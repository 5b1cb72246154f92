package io.distributedlock.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Blocks an application's thread until a future is complete, and does nothing else on that thread.
 *
 * <p>On a thread of a {@code ForkJoinPool}, the methods of {@link CompletableFuture} run the thread's queued tasks,
 * which could re-enter the caller's locks or wait for them, and they throw when the pool cannot start a spare thread.
 */
public final class Blocking {

    private Blocking() {}

    /** Like {@link CompletableFuture#get()}. */
    public static <T extends @Nullable Object> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
        if (!future.isDone()) {
            await(endOf(future), null);
        }
        return future.get();
    }

    /** Like {@link CompletableFuture#get(long, java.util.concurrent.TimeUnit)}. */
    public static <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!future.isDone() && !await(endOf(future), timeout)) {
            throw new TimeoutException();
        }
        return future.get();
    }

    /**
     * Like {@link CompletableFuture#join()}: an interrupt does not end the wait, and its flag is restored afterwards.
     */
    public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        awaitUninterruptibly(future, null);
        return future.join();
    }

    /**
     * Waits for any outcome. An interrupt does not end the wait, and its flag is restored afterwards.
     *
     * @param timeout {@code null} = no limit
     * @return whether the future is complete
     */
    public static boolean awaitUninterruptibly(CompletableFuture<?> future, @Nullable Duration timeout) {
        if (future.isDone()) {
            return true;
        }
        CountDownLatch end = endOf(future);
        long began = Environment.SYSTEM.nanoTime();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    Duration left = timeout == null ? null : timeout.minusNanos(Environment.SYSTEM.nanoTime() - began);
                    // A pool that is stopping reports an interrupt each time.
                    return interrupted ? park(end, left) : await(end, left);
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Lets a pool start a spare thread if it can: the lock's holder may need that pool to finish its work. */
    private static boolean await(CountDownLatch end, @Nullable Duration timeout) throws InterruptedException {
        try {
            ForkJoinPool.managedBlock(new ForkJoinPool.ManagedBlocker() {
                @Override
                public boolean block() throws InterruptedException {
                    park(end, timeout);
                    return true;
                }

                @Override
                public boolean isReleasable() {
                    return end.getCount() == 0;
                }
            });
            return end.getCount() == 0;
        } catch (RejectedExecutionException _) { // no spare thread
            return park(end, timeout);
        }
    }

    private static boolean park(CountDownLatch end, @Nullable Duration timeout) throws InterruptedException {
        if (timeout == null) {
            end.await();
            return true;
        }
        return end.await(NANOSECONDS.convert(timeout), NANOSECONDS);
    }

    private static CountDownLatch endOf(CompletableFuture<?> future) {
        CountDownLatch end = new CountDownLatch(1);
        Object _ = future.whenComplete((_, _) -> end.countDown());
        return end;
    }
}
