package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;

import io.distributedlock.redis.internal.connection.ConnectionListener;
import io.distributedlock.redis.internal.connection.Script;
import io.distributedlock.redis.internal.connection.ScriptExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A backend's command connection to one server, in place of {@code SharedConnection}: it connects on demand, sends in
 * submission order, never resends, and replaces a connection whose reply is overdue.
 */
final class Commands implements ScriptExecutor {

    /** How long a replaced connection may still deliver an overdue reply. */
    private static final long GRACE = 500 * MILLIS;

    private record Command(Consumer<Wire> send, CompletableFuture<?> reply) {}

    private final Host host;
    private final Server server;
    private final Simulation simulation;
    private final Runnable admission;
    private final Deque<Command> unsent = new ArrayDeque<>();
    private Wire current;
    private boolean connecting;
    private boolean draining;
    private ConnectionListener listener = new ConnectionListener() {};

    /** @param admission runs on each new connection, and throws to refuse it */
    Commands(Host host, Server server, Simulation simulation, Runnable admission) {
        this.host = host;
        this.server = server;
        this.simulation = simulation;
        this.admission = admission;
    }

    @Override
    public <T> CompletableFuture<T> eval(
            Duration silenceTimeout, Script script, String[] keys, Supplier<String[]> arguments) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        unsent.add(new Command(
                wire -> send(wire, new Server.Request(host, script, keys, arguments.get()), silenceTimeout, reply),
                reply));
        drain();
        return reply;
    }

    void setListener(ConnectionListener value) {
        listener = value;
    }

    /** Closes the current connection, which fails the requests that have no reply yet. */
    void disconnect() {
        if (current != null) {
            current.close();
        }
    }

    private void drain() {
        if (draining) {
            return;
        }
        draining = true;
        while (isConnected() && !unsent.isEmpty()) {
            Command command = unsent.remove();
            try {
                command.send().accept(current);
            } catch (RuntimeException notSent) {
                command.reply().completeExceptionally(notSent);
            }
        }
        draining = false;
        if (!unsent.isEmpty() && !connecting) {
            connecting = true;
            Wire.connect(host, server, simulation, this::opened, this::failed);
        }
    }

    private boolean isConnected() {
        return current != null && current.isOpen();
    }

    private void opened(Wire wire) {
        try {
            admission.run();
        } catch (RuntimeException refused) {
            wire.close();
            failed(refused);
            return;
        }
        listener.connected();
        wire.onClose(listener::disconnected);
        connecting = false;
        current = wire;
        drain();
    }

    private void failed(RuntimeException cause) {
        listener.unreachable(false);
        Deque<Command> waiting = new ArrayDeque<>(unsent);
        unsent.clear();
        connecting = false;
        waiting.forEach(command -> command.reply().completeExceptionally(cause));
    }

    @SuppressWarnings("unchecked") // the caller knows what its script returns
    private <T> void send(Wire wire, Server.Request request, Duration silenceTimeout, CompletableFuture<T> reply) {
        wire.send(() -> (T) server.run(request)).whenComplete((result, failure) -> {
            if (failure == null) {
                reply.complete(result);
            } else {
                reply.completeExceptionally(failure);
            }
        });
        host.after(silenceTimeout.toNanos(), () -> replaceIfSilent(wire, reply));
    }

    private void replaceIfSilent(Wire wire, CompletableFuture<?> reply) {
        if (reply.isDone() || current != wire) {
            return;
        }
        long delay = host.cpuShortage().postponement(0); // as in PendingCommands; no shortage here lasts for 30 s
        if (delay > 0) {
            host.after(delay, () -> replaceIfSilent(wire, reply));
        } else {
            listener.unreachable(true);
            current = null;
            host.after(GRACE, wire::close);
        }
    }
}
