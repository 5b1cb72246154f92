package io.distributedlock.benchmarks.adapter;

/** The usual script to release a lock that is one key: deletes it only if it still has the holder's value. */
final class CompareAndDelete {

    static final String SCRIPT = """
            if redis.call('get', KEYS[1]) == ARGV[1] then
              return redis.call('del', KEYS[1])
            end
            return 0
            """;

    private CompareAndDelete() {}
}
