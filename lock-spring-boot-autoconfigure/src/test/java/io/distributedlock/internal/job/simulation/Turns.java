package io.distributedlock.internal.job.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Threads for code that blocks. Only one of them, or the event loop, runs at a time, so the seed decides their order.
 */
final class Turns {

    /** Unwinds the threads that are still blocked when the simulation ends. */
    static final class Ended extends Error {

        private static final long serialVersionUID = 1L;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulated");
        thread.setDaemon(true);
        return thread;
    });
    private final Semaphore eventLoop = new Semaphore(0);
    private final List<Semaphore> blocked = new ArrayList<>();
    private boolean isEventLoop = true;
    private boolean hasEnded;

    /** Runs a task on another thread, and returns when it has ended or blocks. */
    void start(Runnable task) {
        isEventLoop = false;
        threads.execute(() -> {
            try {
                task.run();
            } catch (Ended _) {
                // The simulation is over.
            } finally {
                eventLoop.release();
            }
        });
        awaitTurn();
    }

    /**
     * Blocks the calling thread.
     *
     * @param wakeUp is given the action that resumes the thread. The event loop may run it any number of times
     */
    void block(Consumer<Runnable> wakeUp) {
        if (isEventLoop) {
            throw new AssertionError("A timer or callback must not block");
        }
        if (!hasEnded) {
            Semaphore turn = new Semaphore(0);
            blocked.add(turn);
            wakeUp.accept(() -> resume(turn));
            eventLoop.release();
            turn.acquireUninterruptibly();
        }
        if (hasEnded) {
            throw new Ended();
        }
    }

    private void resume(Semaphore turn) {
        if (blocked.remove(turn)) {
            isEventLoop = false;
            turn.release();
            awaitTurn();
        }
    }

    private void awaitTurn() {
        try {
            if (!eventLoop.tryAcquire(2, TimeUnit.MINUTES)) {
                throw new AssertionError("A thread blocks in real time; it must use JobTimer or Environment");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        isEventLoop = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void end() {
        hasEnded = true;
        List.copyOf(blocked).forEach(this::resume);
        threads.shutdown();
    }
}
