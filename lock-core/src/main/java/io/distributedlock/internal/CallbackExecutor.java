package io.distributedlock.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs application code: callbacks of futures, and asynchronous methods. Such code may block until another callback has
 * run, and this executor cannot detect that. No callback therefore queues behind another: before a thread runs a
 * callback, it starts another thread for the rest of the queue.
 *
 * <p>The executor uses as many threads as callbacks run concurrently: a handful for an outage that ends thousands of
 * leases, plus one for each callback that blocks. With a limit, callbacks could deadlock; applications can supply their
 * own executor.
 */
public final class CallbackExecutor implements Executor {

    private static final ScopedValue<Runnable> RUNNING = ScopedValue.newInstance();

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final ThreadPoolExecutor threads;

    /** Whether a thread is about to take the next callback. */
    private final AtomicBoolean hasWorker = new AtomicBoolean();

    /** @param factory creates the threads, which end after 10 s of idleness */
    public CallbackExecutor(ThreadFactory factory) {
        threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 10, SECONDS, new SynchronousQueue<>(), factory);
    }

    /** Returns the callback that the calling thread runs for such an executor, if any. */
    public static @Nullable Runnable running() {
        return RUNNING.isBound() ? RUNNING.get() : null;
    }

    @Override
    public void execute(Runnable callback) {
        waiting.add(callback);
        ensureWorker();
    }

    private void ensureWorker() {
        if (tryBecomeWorker()) {
            try {
                threads.execute(this::runAll);
            } catch (OutOfMemoryError _) {
                hasWorker.set(false); // the next thread that finishes its callback continues
            }
        }
    }

    private boolean tryBecomeWorker() {
        return !waiting.isEmpty() && hasWorker.compareAndSet(false, true);
    }

    private void runAll() {
        do {
            Runnable callback = waiting.poll();
            hasWorker.set(false);
            ensureWorker();
            if (callback != null) {
                Thread.interrupted(); // the previous callback may have left the flag set
                ScopedValue.where(RUNNING, callback).run(callback);
            }
        } while (tryBecomeWorker());
    }

    /** Makes threads end as soon as they are idle. Late callbacks still run. */
    public void stop() {
        threads.setKeepAliveTime(1, MILLISECONDS);
    }
}
