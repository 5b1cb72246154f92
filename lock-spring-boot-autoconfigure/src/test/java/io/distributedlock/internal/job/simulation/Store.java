package io.distributedlock.internal.job.simulation;

import io.distributedlock.LockInfo;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.SimulatedQueueBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** A database under the real {@code QueueBackend}. */
final class Store {

    enum Outage {
        REFUSED,
        HUNG,
        REPLIES_LOST
    }

    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Stored> records = new HashMap<>();
    private final Map<String, Connection.Backend> backends = new HashMap<>();
    private final World world;
    private final Ledger ledger;
    private final int latencyMillis;

    Store(World world, Ledger ledger, int latencyMillis) {
        this.world = world;
        this.ledger = ledger;
        this.latencyMillis = latencyMillis;
    }

    private Duration latency() {
        return world.millis(latencyMillis / 2, latencyMillis + 1);
    }

    private long micros() {
        return World.START.toEpochMilli() * 1000 + world.nanos() / 1000;
    }

    /** The backend of one instance. It sends one request at a time. */
    final class Connection extends ForwardingLockBackend {

        private final Queue<Runnable> requests = new ArrayDeque<>();
        private final Node node;
        private final Backend backend;
        private Outage outage = Outage.REFUSED;
        private long outageEnds;

        Connection(Node node) {
            this.node = node;
            this.backend = new Backend();
        }

        void cut(Outage kind, Duration time) {
            outage = kind;
            outageEnds = world.nanos() + time.toNanos();
        }

        private boolean isCut() {
            return world.nanos() < outageEnds;
        }

        private void enqueue(Runnable request) {
            requests.add(request);
            if (requests.size() == 1) {
                sendNext();
            }
        }

        private void sendNext() {
            long hangs = isCut() && outage == Outage.HUNG ? outageEnds - world.nanos() : 0;
            node.after(latency().plusNanos(Math.min(hangs, SOCKET_TIMEOUT.toNanos())), () -> {
                requests.element().run();
                requests.remove();
                if (!requests.isEmpty()) {
                    sendNext();
                }
            });
        }

        @Override
        protected LockBackend delegate() {
            return backend;
        }

        @Override
        public boolean isOutage(Throwable failure) {
            return Causes.contain(failure, IOException.class::isInstance);
        }

        @Override
        public CompletableFuture<BackendStatus> check() {
            return CompletableFuture.completedFuture(new BackendStatus(Duration.ZERO, Duration.ZERO, null, List.of()));
        }

        @Override
        public CompletableFuture<Optional<LockInfo.Note>> note(String name, long reader) {
            return inVirtualTime(super.note(name, reader));
        }

        @Override
        public CompletableFuture<Boolean> leaveNote(String name, long token, String text) {
            ledger.sent(name, token, text);
            return inVirtualTime(super.leaveNote(name, token, text));
        }

        private <T> CompletableFuture<T> inVirtualTime(CompletableFuture<T> reply) {
            CompletableFuture<T> delayed = new CompletableFuture<>();
            reply.whenComplete((value, failure) -> node.after(latency(), () -> {
                if (failure == null) {
                    delayed.complete(value);
                } else {
                    delayed.completeExceptionally(failure);
                }
            }));
            return delayed;
        }

        private final class Backend extends SimulatedQueueBackend {

            Backend() {
                super(node.timer, node, Connection.this::enqueue);
                backends.put(instance, this);
            }

            @Override
            protected Stored read(String name) throws IOException {
                if (isCut() && outage != Outage.REPLIES_LOST) {
                    throw new IOException("unreachable");
                }
                Stored record = records.getOrDefault(name, new Stored(0, "", 0, 0));
                return new Stored(record.version(), record.queue(), record.written(), micros());
            }

            @Override
            protected OptionalLong write(Write write) throws IOException {
                Stored before = read(write.name());
                if (before.version() != write.expected()) {
                    return OptionalLong.empty();
                }
                Stored after = new Stored(write.version(), write.queue(), micros(), micros());
                records.put(write.name(), after);
                noteIn(write.name(), after).ifPresent(note -> ledger.stored(lockOf(write.name()), note));
                if (isCut()) {
                    throw new IOException("no reply");
                }
                return OptionalLong.of(micros());
            }

            @Override
            protected void notifyWaiter(String name, String other, String holder) {
                backends.get(other).notifyOf(holder);
            }

            private void notifyOf(String holder) {
                if (!isCut()) {
                    node.after(latency(), () -> pollNow(holder));
                }
            }

            @Override
            protected Duration pollInterval(int place) {
                return Duration.ofSeconds(2);
            }

            @Override
            public String description() {
                return "the simulated store";
            }
        }
    }
}
