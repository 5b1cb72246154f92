package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.function.Supplier;

/** The network between one host and the store. It loses and delays messages, and so reorders them. */
final class Link {

    static final long LOST = -1;

    /** The maximum latency. Less than the time after which a backend assumes that a lost request will never arrive. */
    static final long SLOWEST = 3 * SECONDS;

    private final Host host;
    private final Simulation simulation;
    private final Dice dice;
    private long partitionedUntil;
    private long nextReplyDelay;
    private long lateUntil;

    Link(Host host, Simulation simulation) {
        this.host = host;
        this.simulation = simulation;
        this.dice = simulation.dice;
    }

    void partition(long nanos) {
        partitionedUntil = simulation.scheduler.now() + nanos;
    }

    /** Delays the next message to the host, then partitions the link, so that the host must rely on that message. */
    void delayThenPartition(long nanos) {
        nextReplyDelay = Math.min(nanos, SLOWEST);
    }

    /**
     * For this long, each message to the host is delayed by over half of the time that is left.
     *
     * @return the time until the end, which an earlier call may have set
     */
    long delayReplies(long nanos) {
        lateUntil = Math.max(lateUntil, simulation.scheduler.now() + nanos);
        return lateUntil - simulation.scheduler.now();
    }

    /** Blocks, as a JDBC driver does. A request that failed may reach the store later. */
    <T> T call(Supplier<T> request) throws IOException {
        long there = latency();
        if (there == LOST) {
            if (dice.nextBoolean()) {
                simulation.scheduler.after(dice.nextLong(SLOWEST), () -> {
                    T _ = request.get();
                });
            }
            host.park(dice.nextLong(100 * MILLIS));
            throw new SocketTimeoutException("no reply");
        }
        host.park(there);
        ensureRunning();
        T reply = request.get();
        long back = latencyToHost();
        host.park(back == LOST ? dice.nextLong(100 * MILLIS) : back);
        ensureRunning();
        if (back == LOST) {
            throw new SocketTimeoutException("no reply");
        }
        return reply;
    }

    private void ensureRunning() throws IOException {
        if (host.hasCrashed() || simulation.scheduler.isStopped()) {
            throw new IOException("the process has ended");
        }
    }

    /** Sends a notification to the host. */
    void deliver(Runnable message) {
        long latency = latencyToHost();
        if (latency != LOST) {
            host.after(latency, message);
        }
    }

    /** Returns the latency of the next message to the host, or {@link #LOST}. */
    long latencyToHost() {
        long delay = nextReplyDelay;
        nextReplyDelay = 0;
        if (delay == 0 || !simulation.faults.areOn()) {
            long latency = latency();
            long late = lateUntil - simulation.scheduler.now();
            return latency == LOST || late <= 0 ? latency : Math.max(latency, late - dice.nextLong(late / 2 + 1));
        }
        partition(delay + 4 * SECONDS);
        return delay;
    }

    /** Returns the latency of the next message to the store, or {@link #LOST}. */
    long latency() {
        if (partitionedUntil > simulation.scheduler.now() || isFault()) {
            return LOST;
        }
        return isFault() ? dice.nextLong(SLOWEST) : dice.nextLong(MILLIS / 10, MILLIS);
    }

    private boolean isFault() {
        return simulation.faults.areOn() && dice.oneIn(simulation.scenario.networkFaultOneIn());
    }
}
