package io.distributedlock.simulation;

import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.queue.AskingBackend;
import io.distributedlock.spi.queue.QueueBackend;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.SimulatedBackends;
import io.distributedlock.spi.queue.WriteResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** A model of a database or MongoDB: records that the real {@link QueueBackend} replaces by compare-and-set. */
final class RecordStore extends Store {

    private final Map<String, Stored> records = new TreeMap<>();
    private final Map<String, Backend> backends = new HashMap<>();

    RecordStore(Simulation simulation) {
        super(simulation);
    }

    @Override
    AskingBackend connect(Host host) {
        return new Backend(host);
    }

    private Stored read(String name, long now) {
        Stored record = records.get(name);
        return record == null
                ? new Stored(0, "", 0, 0)
                : new Stored(record.version(), record.queue(), record.written(), now);
    }

    private OptionalLong write(Host by, QueueBackend.Write write) {
        long now = micros();
        if (read(write.name(), now).version() != write.expected()) {
            return OptionalLong.empty();
        }
        Stored record = new Stored(write.version(), write.queue(), now, now);
        records.put(write.name(), record);
        if (!write.name().contains("\n")) {
            changed(write.name(), by, claimsIn(record));
        }
        return OptionalLong.of(now);
    }

    /** Reads the stored format without the product's parser. */
    private List<Claim> claimsIn(Stored record) {
        String[] lines = record.queue().split("\n", -1);
        long lastToken = Long.parseLong(lines[0]);
        List<Claim> claims = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String[] field = lines[i].split(" ", -1);
            long token = field[3].equals("?")
                    ? Math.max(lastToken + 1, record.written())
                    : field[3].startsWith("-") ? 0 : Long.parseLong(field[3]);
            lastToken = token == 0 ? lastToken : Math.max(lastToken, token + Integer.parseInt(field[2]) - 1);
            int plus = field[4].indexOf('+');
            long absolute = plus == 0 ? 0 : Long.parseLong(plus < 0 ? field[4] : field[4].substring(0, plus));
            long relative = plus < 0 ? 0 : record.written() + 1000 * Long.parseLong(field[4].substring(plus + 1));
            if (!field[0].equals("-")) {
                claims.add(new Claim(
                        field[0], backends.get(field[7]).host, token, trueTimeOf(Math.max(absolute, relative))));
            }
        }
        return claims;
    }

    /**
     * Finds free records, and deletes them a little later if their version is unchanged. Real stores wait an hour, so
     * that the clock is past the last token even if it is set back.
     */
    @Override
    void cleanUp(Host host) {
        for (String name : records.keySet()) {
            Stored found = read(name, micros());
            if (found.isFree() && found.lastToken() + simulation.faults.storeClockStepsLeft() / 1000 < found.now()) {
                simulation.scheduler.after(
                        simulation.dice.nextLong(20 * Scheduler.MILLIS), () -> delete(host, name, found));
            }
        }
    }

    private void delete(Host by, String name, Stored found) {
        if (read(name, 0).version() == found.version()) {
            records.remove(name);
            changed(name, by, List.of());
        }
    }

    /** How a backend writes several records. */
    private enum Batches {
        /** One by one, as a backend that implements only single reads and writes. */
        NONE,
        /** In one commit with a result for each, as PostgreSQL does. */
        EXACT,
        /** With only a total, and not atomically, as MongoDB does. */
        COUNTED
    }

    private final class Backend extends SimulatedBackends.Queue {

        private final Host host;
        private final Batches batches = List.of(Batches.values()).get(simulation.dice.nextInt(Batches.values().length));

        Backend(Host host) {
            super(
                    host,
                    host,
                    Stream.generate(() -> new Stripe(host))
                            .limit(simulation.dice.nextInt(1, 3))
                            .toList());
            this.host = host;
            backends.put(instance, this);
        }

        @Override
        protected Stored read(String name) throws IOException {
            return readBatch(List.of(name)).get(0);
        }

        /** MongoDB reads its clock when a command arrives, which may be long before the command runs. */
        @Override
        protected List<Stored> readBatch(List<String> names) throws IOException {
            long sent = micros();
            boolean clockIsReadEarly = simulation.faults.areOn() && simulation.dice.nextBoolean();
            return host.link.call(() -> names.stream()
                    .map(name -> RecordStore.this.read(name, clockIsReadEarly ? sent : micros()))
                    .toList());
        }

        @Override
        protected OptionalLong write(Write write) throws IOException {
            return host.link.call(() -> RecordStore.this.write(host, write));
        }

        @Override
        protected boolean supportsBatches() {
            return batches != Batches.NONE;
        }

        @Override
        protected List<WriteResult> writeBatch(List<Write> writes) throws Exception {
            if (batches == Batches.NONE) {
                return super.writeBatch(writes);
            }
            simulation.history.add("", "%s writes a batch of %d", host, writes.size());
            int skipped = simulation.faults.areOn() && simulation.dice.oneIn(10)
                    ? simulation.dice.nextInt(writes.size())
                    : writes.size();
            List<Write> applied = writes.subList(0, skipped);
            List<WriteResult> results = new ArrayList<>(batches == Batches.EXACT ? commit(applied) : count(applied));
            results.addAll(Collections.nCopies(writes.size() - skipped, WriteResult.of(WriteResult.Status.SKIPPED)));
            return results;
        }

        private List<WriteResult> commit(List<Write> writes) throws IOException {
            return host.link.call(() -> writes.stream()
                    .map(write -> WriteResult.of(RecordStore.this.write(host, write)))
                    .toList());
        }

        /** Other instances can act between the two halves and the read, and the connection can fail there. */
        private List<WriteResult> count(List<Write> writes) throws IOException {
            int half = writes.size() / 2;
            List<WriteResult> unreported = new ArrayList<>(commit(writes.subList(0, half)));
            unreported.addAll(commit(writes.subList(half, writes.size())));
            long count = unreported.stream()
                    .filter(result -> result.status() == WriteResult.Status.WRITTEN)
                    .count();
            return WriteResult.fromCount(
                    writes, count, readBatch(writes.stream().map(Write::name).toList()));
        }

        @Override
        protected void notifyWaiter(String name, String other, String holder) {
            Backend waiting = backends.get(other);
            if (simulation.scenario.notifies()) {
                waiting.host.link.deliver(() -> waiting.pollNow(holder));
            }
        }

        @Override
        public CompletableFuture<BackendStatus> check() {
            return CompletableFuture.completedFuture(new BackendStatus(Duration.ZERO, null, null, List.of()));
        }

        @Override
        public String description() {
            return "the simulated database";
        }
    }

    /** A single thread: each task starts when the previous one has returned. */
    private static final class Stripe implements Executor {

        private final Host host;
        private final Deque<Runnable> tasks = new ArrayDeque<>();

        Stripe(Host host) {
            this.host = host;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (tasks.size() == 1) {
                host.execute(this::runFirst);
            }
        }

        private void runFirst() {
            tasks.getFirst().run();
            tasks.removeFirst();
            if (!tasks.isEmpty()) {
                host.execute(this::runFirst);
            }
        }
    }
}
