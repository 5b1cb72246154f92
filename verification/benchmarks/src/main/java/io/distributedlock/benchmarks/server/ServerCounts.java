package io.distributedlock.benchmarks.server;

import io.distributedlock.benchmarks.adapter.Store;
import java.util.OptionalDouble;

/** A server's cumulative counters. Compare two readings. */
public interface ServerCounts extends AutoCloseable {

    /** Connects to Redis, PostgreSQL or MongoDB. */
    static ServerCounts of(Store store, String address) {
        return switch (store) {
            case REDIS -> new CommandCounts(address);
            case POSTGRESQL -> new StatementCounts(address);
            case MONGODB -> new MongoCounts(address);
            default -> throw new IllegalArgumentException("No server counters for " + store);
        };
    }

    /** Returns the number of commands or statements executed so far. */
    long now();

    /** Returns the server's CPU time, if the server reports it. */
    default OptionalDouble cpuSeconds() {
        return OptionalDouble.empty();
    }

    @Override
    default void close() {}
}
