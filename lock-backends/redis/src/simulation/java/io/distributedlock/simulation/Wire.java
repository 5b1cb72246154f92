package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.lettuce.core.RedisConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One TCP connection. Messages keep their order, so a delay or a loss also affects all later ones. Requests in flight
 * still reach the server after the host has given the connection up.
 */
final class Wire {

    /** One in this many notifications is delayed while faults are on, so that polls often overtake them. */
    private static final int LATE_NOTIFICATION_ONE_IN = 10;

    private final Host host;
    private final Simulation simulation;
    private final Dice dice;
    private final List<CompletableFuture<?>> pending = new ArrayList<>();
    private Runnable onClose = () -> {};
    private long lastArrivalAtServer;
    private long lastArrivalAtHost;
    private boolean losesRequests;
    private boolean losesReplies;
    private boolean closedAtHost;
    private boolean closedAtServer;

    private Wire(Host host, Simulation simulation) {
        this.host = host;
        this.simulation = simulation;
        this.dice = simulation.dice;
    }

    /** Calls one of the two callbacks on the host. */
    static void connect(
            Host host, Server server, Simulation simulation, Consumer<Wire> opened, Consumer<RuntimeException> failed) {
        long latency = host.link.latency();
        host.after(latency == Link.LOST ? simulation.dice.nextLong(SECONDS) : latency, () -> {
            if (latency == Link.LOST || !server.isUp()) {
                failed.accept(new RedisConnectionException("Unable to connect to " + server));
            } else {
                Wire wire = new Wire(host, simulation);
                server.accept(wire);
                opened.accept(wire);
            }
        });
    }

    void onClose(Runnable action) {
        onClose = action;
    }

    boolean isOpen() {
        return !closedAtHost;
    }

    boolean isOpenAtServer() {
        return !closedAtServer && !host.hasCrashed();
    }

    /** Runs the request at the server. The future fails if the connection is closed before the reply arrives. */
    <T> CompletableFuture<T> send(Supplier<T> request) {
        if (closedAtHost) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        pending.removeIf(CompletableFuture::isDone);
        pending.add(result);
        long latency = host.link.latency();
        if (latency == Link.LOST) {
            losesRequests |= dice.nextBoolean();
            latency = dice.nextLong(Link.SLOWEST);
            stall();
        }
        if (!losesRequests) {
            atServer(latency, () -> {
                T reply = request.get();
                toHost(host.link.latencyToHost(), () -> result.complete(reply));
            });
        }
        return result;
    }

    void notifyHost(Runnable message) {
        boolean isLate = simulation.faults.areOn() && dice.oneIn(LATE_NOTIFICATION_ONE_IN);
        toHost(isLate ? dice.nextLong(5 * SECONDS) : host.link.latencyToHost(), message);
    }

    private void atServer(long latency, Runnable action) {
        lastArrivalAtServer = Math.max(lastArrivalAtServer, now() + latency);
        simulation.scheduler.after(lastArrivalAtServer - now(), () -> {
            if (!closedAtServer) {
                action.run();
            }
        });
    }

    private void toHost(long latency, Runnable message) {
        if (latency == Link.LOST) {
            stall();
        }
        if (!losesReplies) {
            lastArrivalAtHost = Math.max(lastArrivalAtHost, now() + latency);
            host.after(lastArrivalAtHost - now(), () -> {
                if (!closedAtHost) {
                    message.run();
                }
            });
        }
    }

    /** The host receives nothing more. Its operating system notices that at once, or seconds later. */
    private void stall() {
        if (!losesReplies) {
            losesReplies = true;
            host.after(dice.nextLong(dice.oneOf(10 * MILLIS, SECONDS, 5 * SECONDS)), this::close);
        }
    }

    void resetByServer() {
        closedAtServer = true;
        stall();
    }

    void closeByServer() {
        host.after(MILLIS, this::close);
    }

    /** Gives the connection up. The server notices that after the requests in flight. */
    void close() {
        if (!closedAtHost) {
            closedAtHost = true;
            atServer(MILLIS, () -> closedAtServer = true);
            onClose.run();
            pending.forEach(reply -> reply.completeExceptionally(closed()));
        }
    }

    private static RedisConnectionException closed() {
        return new RedisConnectionException("The connection broke before the reply");
    }

    private long now() {
        return simulation.scheduler.now();
    }
}
