package io.distributedlock.simulation;

import io.distributedlock.redis.internal.connection.Subscription;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A backend's pub/sub connections to one server. */
final class Subscriptions implements Subscription.Source {

    private final Host host;
    private final Server server;
    private final Simulation simulation;
    private CompletableFuture<Wire> attempt;

    Subscriptions(Host host, Server server, Simulation simulation) {
        this.host = host;
        this.server = server;
        this.simulation = simulation;
    }

    /** Connects before the task runs, so that {@link #open} does not have to block. */
    @Override
    public Thread inBackground(Runnable task) {
        attempt = new CompletableFuture<>();
        Wire.connect(
                host,
                server,
                simulation,
                wire -> {
                    attempt.complete(wire);
                    task.run();
                },
                failure -> {
                    attempt.completeExceptionally(failure);
                    task.run();
                });
        return null;
    }

    @Override
    public Subscription open(String channel, Consumer<String> messages, Consumer<Subscription> lost) {
        Wire wire = attempt.join();
        Subscription subscription = new OnWire(wire);
        wire.onClose(() -> lost.accept(subscription));
        server.subscribe(channel, wire, messages);
        return subscription;
    }

    private record OnWire(Wire wire) implements Subscription {

        @Override
        public boolean isOpen() {
            return wire.isOpen();
        }

        @Override
        public CompletableFuture<?> ping() {
            return wire.send(() -> "PONG");
        }

        @Override
        public void abandon() {
            wire.close();
        }

        @Override
        public void close() {
            wire.close();
        }
    }
}
