package io.distributedlock.spi.queue;

import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The outcome of one write of a {@linkplain QueueBackend#writeBatch batch}.
 *
 * @param status whether the record was written
 * @param time the time of the write, in µs of the store's clock; 0 unless the status is {@link Status#WRITTEN}
 */
public record WriteResult(Status status, long time) {

    /** What is known about a write. */
    public enum Status {
        /** The record was written, and the store has confirmed that. */
        WRITTEN,
        /** The record was not written: its version has changed, or something else has locked it. */
        REFUSED,
        /** The record was not written, because some write of the batch failed. It is retried alone. */
        SKIPPED,
        /** The record was written, and another instance has written it again since. */
        REPLACED,
        /** The write was refused or replaced, and the store cannot tell which. */
        UNKNOWN
    }

    /**
     * Returns the result of a write that has no time.
     *
     * @param status any but {@link Status#WRITTEN}
     * @return the result
     */
    public static WriteResult of(Status status) {
        if (status == Status.WRITTEN) {
            throw new IllegalArgumentException("The status WRITTEN needs a time; use WriteResult.written(time)");
        }
        return new WriteResult(status, 0);
    }

    /**
     * Converts the result of {@link QueueBackend#write}.
     *
     * @param time the time of the write; empty if it was refused
     * @return the result
     */
    public static WriteResult of(OptionalLong time) {
        return time.isPresent() ? written(time.getAsLong()) : of(Status.REFUSED);
    }

    /**
     * Returns the result of a confirmed write.
     *
     * @param time the time of the write, in µs of the store's clock
     * @return the result
     */
    public static WriteResult written(long time) {
        return new WriteResult(Status.WRITTEN, time);
    }

    /**
     * Derives the results of a batch for a store that reports only how many records it wrote.
     *
     * @param writes the batch, whose commit the store has confirmed
     * @param count how many records it wrote
     * @param records the record of each write, read after the batch
     * @return one result per write
     */
    public static List<WriteResult> fromCount(List<Write> writes, long count, List<Stored> records) {
        long unseen = count;
        int changedByOthers = 0;
        for (int i = 0; i < writes.size(); i++) {
            long version = records.get(i).version();
            if (version == writes.get(i).version()) {
                unseen--;
            } else if (version != writes.get(i).expected()) {
                changedByOthers++;
            }
        }
        List<WriteResult> results = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            Stored record = records.get(i);
            if (record.version() == writes.get(i).version()) {
                results.add(written(record.written()));
            } else if (unseen == 0) {
                results.add(of(Status.REFUSED));
            } else if (unseen == changedByOthers
                    && record.version() != writes.get(i).expected()) {
                results.add(of(Status.REPLACED));
            } else {
                results.add(of(Status.UNKNOWN)); // also with the expected version: a read after a failover may be stale
            }
        }
        return results;
    }
}
