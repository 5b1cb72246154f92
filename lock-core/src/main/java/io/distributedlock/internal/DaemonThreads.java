package io.distributedlock.internal;

import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Creates daemon threads, which never prevent the JVM from exiting. */
public final class DaemonThreads {

    private static final long AWAIT_MILLIS = 1_000;

    private DaemonThreads() {}

    /** Starts a thread for one task that blocks. */
    public static Thread start(String name, Runnable task) {
        Thread thread = thread(name, task);
        thread.start();
        return thread;
    }

    /** Waits briefly for a thread that is expected to end by itself. */
    public static void await(@Nullable Thread task) {
        if (task != null) {
            try {
                task.join(AWAIT_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns a factory that names its threads {@code prefix-1}, {@code prefix-2} and so on. */
    public static ThreadFactory factory(String prefix) {
        AtomicInteger number = new AtomicInteger();
        return task -> thread(prefix + "-" + number.incrementAndGet(), task);
    }

    /**
     * Returns a single-threaded timer for tasks that do not block. Cancelled tasks are removed immediately. After
     * shutdown, the timer drops pending tasks and ignores new ones.
     */
    public static ScheduledExecutorService timer(String name) {
        return timer(name, new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Returns a timer like {@link #timer(String)}, with a handler for tasks that are submitted after shutdown. */
    public static ScheduledExecutorService timer(String name, RejectedExecutionHandler afterShutdown) {
        ScheduledThreadPoolExecutor timer =
                new ScheduledThreadPoolExecutor(1, task -> thread(name, task), afterShutdown);
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return timer;
    }

    private static Thread thread(String name, Runnable task) {
        // Do not inherit the caller's thread locals: this thread outlives the call.
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        // For application code that loads classes. The default depends on the JDK and the caller.
        thread.setContextClassLoader(DaemonThreads.class.getClassLoader());
        return thread;
    }
}
