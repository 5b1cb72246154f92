package io.distributedlock.internal.job.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** An application's scheduler: a few threads that run the tasks in the order in which they became due. */
final class Scheduler {

    private final Queue<Runnable> due = new ArrayDeque<>();
    private final Node node;
    private int idleThreads;
    private boolean isShutDown;

    Scheduler(Node node, int threads) {
        this.node = node;
        this.idleThreads = threads;
    }

    void schedule(Duration delay, Runnable task) {
        if (isShutDown) {
            throw new RejectedExecutionException("The scheduler is shut down");
        }
        enqueue(
                delay,
                () -> node.startThread(() -> {
                    task.run();
                    threadIsFree();
                }));
    }

    /** Adds another task of the application, which only occupies a thread. */
    void repeat(Supplier<Duration> delay, Supplier<Duration> work) {
        enqueue(
                delay.get(),
                () -> node.after(work.get(), () -> {
                    repeat(delay, work);
                    threadIsFree();
                }));
    }

    private void enqueue(Duration delay, Runnable start) {
        node.after(delay, () -> {
            due.add(start);
            dispatch();
        });
    }

    private void threadIsFree() {
        idleThreads++;
        dispatch();
    }

    private void dispatch() {
        if (idleThreads > 0 && !due.isEmpty() && !isShutDown) {
            idleThreads--;
            due.remove().run();
        }
    }

    void shutDown() {
        isShutDown = true;
    }
}
