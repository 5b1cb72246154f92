package io.distributedlock.benchmarks.server;

import io.distributedlock.benchmarks.adapter.Store;
import java.util.OptionalDouble;

/** What a server has done so far. Compare two readings. */
public interface ServerCounts extends AutoCloseable {

    /** Connects to Redis, PostgreSQL or MongoDB. */
    static ServerCounts of(Store store, String address) {
        return switch (store) {
            case REDIS -> new CommandCounts(address);
            case POSTGRESQL -> new StatementCounts(address);
            case MONGODB -> new MongoCounts(address);
            default -> throw new IllegalArgumentException("Nothing is counted in " + store);
        };
    }

    /** Returns the number of its commands or statements. */
    long now();

    /** Returns its CPU time, if it reports that. */
    default OptionalDouble cpuSeconds() {
        return OptionalDouble.empty();
    }

    @Override
    default void close() {}
}
