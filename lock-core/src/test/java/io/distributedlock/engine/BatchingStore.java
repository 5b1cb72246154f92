package io.distributedlock.engine;

import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.queue.QueueBackend;
import io.distributedlock.spi.queue.WriteResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A client of a map of records, with one stripe whose tasks run when the test says so. */
final class BatchingStore extends QueueBackend {

    private final ManualTime time;
    private final long startNanos;
    private final Map<String, Stored> records;
    private final Queue<Runnable> tasks;

    /** The requests so far, such as "write a b". */
    final List<String> requests = new ArrayList<>();

    /** Locks whose writes fail the whole request. */
    final Set<String> rejected = new HashSet<>();

    Duration timeUntilRejection = Duration.ZERO;
    boolean batches = true;
    Duration latency = Duration.ZERO;

    /** Runs once, between the next write and its reply. */
    Runnable afterWrite = () -> {};

    BatchingStore(ManualTime time, Map<String, Stored> records) {
        this(time, records, new ArrayDeque<>());
    }

    private BatchingStore(ManualTime time, Map<String, Stored> records, Queue<Runnable> tasks) {
        super(time, time::nanos, List.of(tasks::add));
        this.time = time;
        this.startNanos = time.nanos();
        this.records = records;
        this.tasks = tasks;
    }

    /** Runs the stripe until it has nothing to do now. */
    void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            time.pass(Duration.ZERO);
        }
    }

    @Override
    protected boolean supportsBatches() {
        return batches;
    }

    @Override
    protected Stored read(String name) {
        return readBatch(List.of(name)).get(0);
    }

    @Override
    protected List<Stored> readBatch(List<String> names) {
        requests.add("read " + String.join(" ", names));
        time.pass(latency);
        return names.stream().map(this::stored).toList();
    }

    @Override
    protected OptionalLong write(Write write) throws IOException {
        return apply(List.of(write)) == 1 ? OptionalLong.of(micros()) : OptionalLong.empty();
    }

    /** Learns only a total, as from MongoDB. */
    @Override
    protected List<WriteResult> writeBatch(List<Write> writes) throws IOException {
        int count = apply(writes);
        return WriteResult.fromCount(
                writes,
                count,
                writes.stream().map(write -> stored(write.name())).toList());
    }

    private int apply(List<Write> writes) throws IOException {
        requests.add(writes.stream().map(Write::name).collect(Collectors.joining(" ", "write ", "")));
        time.pass(latency);
        if (writes.stream().anyMatch(write -> rejected.contains(write.name()))) {
            time.pass(timeUntilRejection);
            throw new IOException("rejected");
        }
        int count = 0;
        for (Write write : writes) {
            if (stored(write.name()).version() == write.expected()) {
                records.put(write.name(), new Stored(write.version(), write.queue(), micros(), 0));
                count++;
            }
        }
        Runnable once = afterWrite;
        afterWrite = () -> {};
        once.run();
        return count;
    }

    private Stored stored(String name) {
        Stored record = records.getOrDefault(name, new Stored(0, "", 0, 0));
        return new Stored(record.version(), record.queue(), record.written(), micros());
    }

    private long micros() {
        return 1_800_000_000_000_000L + (time.nanos() - startNanos) / 1000;
    }

    @Override
    public CompletableFuture<BackendStatus> check() {
        return CompletableFuture.completedFuture(new BackendStatus(Duration.ZERO, null, null, List.of()));
    }

    @Override
    public String description() {
        return "a map";
    }
}
