package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Store;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** A server's own statistics. Compare two readings. */
interface Counters {

    /**
     * What a store contains.
     *
     * @param entries the number of keys, nodes, rows or documents
     * @param unit the store's term for an entry
     * @param bytes the total size of the entries
     */
    record Contents(long entries, String unit, long bytes) {}

    static Counters of(Store store, String address) {
        return switch (store) {
            case REDIS -> new RedisCounters(address);
            case ZOOKEEPER -> new ZooKeeperCounters(address);
            case ETCD -> new EtcdCounters(address);
            case POSTGRESQL -> new PostgresCounters(address);
            case MARIADB, MYSQL -> throw new IllegalArgumentException("No server counters for " + store);
            case MONGODB -> new MongoCounters(address);
        };
    }

    long requests() throws IOException;

    /** Conditional writes that changed nothing; empty for stores that do not keep a queue in one record. */
    default OptionalLong conflicts() {
        return OptionalLong.empty();
    }

    Contents contents() throws IOException;

    /** Adds up the numbers that follow a pattern at the start of a line. */
    static long sum(String statistics, String pattern) {
        return (long) Pattern.compile("(?m)^" + pattern + "(\\d[\\d.e+]*)")
                .matcher(statistics)
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(found.groupCount())))
                .sum();
    }
}
