package io.distributedlock.election;

import io.distributedlock.Lease;
import io.distributedlock.internal.Durations;
import io.distributedlock.internal.Exits;
import io.distributedlock.internal.lease.EngineWiring.Detachable;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the listener for one role: sequentially, on the election's threads, and never inside a monitor. */
final class ListenerCalls {

    private static final Logger log = LoggerFactory.getLogger(ListenerCalls.class);

    /** How long {@code close} waits for a listener after the leadership has ended. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** How long the lock is kept for a listener. A hung one must not leave the role without a leader. */
    private static final Duration LONGEST_HAND_OVER = Duration.ofMinutes(1);

    /** How long {@code granted} may delay {@code revoked}, which then has the rest of the timeout. */
    private static final Duration GRANTED_TIMEOUT = TIMEOUT.dividedBy(2);

    private final String role;
    private final LeaderElection.Listener listener;
    private final Executor threads;
    private final Delays delays;

    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private @Nullable Call running;

    private static final class Call {

        final Thread thread = Thread.currentThread();
        final Lease leadership;
        final boolean isGranted;
        boolean isClosing;

        Call(Lease leadership, boolean isGranted) {
            this.leadership = leadership;
            this.isGranted = isGranted;
        }
    }

    ListenerCalls(String role, LeaderElection.Listener listener, Executor threads, Delays delays) {
        this.role = role;
        this.listener = listener;
        this.threads = threads;
        this.delays = delays;
    }

    void granted(Lease leadership) {
        enqueue(leadership, true);
    }

    /** Returns a future that completes when the listener has returned, or with false after the timeout. */
    CompletableFuture<Boolean> revoked(Lease leadership) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        Future<?> interrupt = delays.after(GRANTED_TIMEOUT, () -> interruptGranted(leadership));
        Future<?> timeout = delays.after(TIMEOUT, () -> {
            log.warn(
                    "A leadership listener for role '{}' has not returned within {} of the end of the leadership."
                            + " Its work overlaps with the next leader's if the lock is lost, or after {}."
                            + " Further events of this role wait until it returns",
                    role,
                    Durations.format(TIMEOUT),
                    Durations.format(LONGEST_HAND_OVER));
            stopped.complete(false);
        });
        enqueue(leadership, false).whenComplete((_, _) -> {
            interrupt.cancel(false);
            timeout.cancel(false);
            stopped.complete(true);
        });
        return stopped;
    }

    /** Called after the timeout. Completes when the listener has returned, or is not expected to any more. */
    synchronized CompletableFuture<?> lateReturn() {
        if (running != null && (running.isClosing || Exits.isExiting(running.thread))) {
            return CompletableFuture.completedFuture(null); // it waits for the shutdown
        }
        CompletableFuture<?> returned = last.copy();
        Future<?> timeout = delays.after(LONGEST_HAND_OVER.minus(TIMEOUT), () -> returned.complete(null));
        return returned.whenComplete((_, _) -> timeout.cancel(false));
    }

    /**
     * Reports that the current thread closes the election. If that is the listener, it may be closing the whole
     * application, which an interrupt would cut short.
     *
     * @param current the lease of the present leadership, which may be later than that of the running event
     * @return whether the current thread is in the listener
     */
    synchronized boolean closing(@Nullable Lease current) {
        if (running == null || !running.thread.equals(Thread.currentThread())) {
            return false;
        }
        running.isClosing = true;
        // The shutdown then releases them, as it does the leases of the closing thread.
        for (Lease each : Arrays.asList(running.leadership, current)) {
            if (each instanceof Detachable lease) {
                lease.detach();
            }
        }
        return true;
    }

    /** Calling {@code revoked} concurrently instead could stop work before a slow {@code granted} has started it. */
    private synchronized void interruptGranted(Lease ended) {
        if (running != null && running.isGranted && running.leadership.equals(ended) && !running.isClosing) {
            log.warn(
                    "The revoked event of role '{}' has waited {} for the granted listener, which is now interrupted."
                            + " A listener must return: run long work on another thread",
                    role,
                    Durations.format(GRANTED_TIMEOUT));
            running.thread.interrupt();
        }
    }

    private synchronized CompletableFuture<?> enqueue(Lease leadership, boolean isGranted) {
        last = last.handleAsync((_, _) -> run(new Call(leadership, isGranted)), threads);
        return last;
    }

    private Call run(Call call) {
        setRunning(call);
        try {
            if (call.isGranted) {
                listener.granted(role, call.leadership);
            } else {
                listener.revoked(role, call.leadership);
            }
        } catch (Throwable e) {
            log.warn("A leadership listener failed for role '{}'", role, e);
        } finally {
            setRunning(null);
        }
        return call;
    }

    private synchronized void setRunning(@Nullable Call call) {
        running = call;
    }
}
