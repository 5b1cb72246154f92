package io.distributedlock.benchmarks.adapter;

import java.util.function.Function;

/** A lock library with its connections to a store. Represents one application instance. */
public interface LockClient extends AutoCloseable {

    /** Returns an unacquired mutex for the named lock. Each thread needs a separate mutex. */
    Mutex mutex(String name);

    /** Returns the mutexes of one thread by name. They may share whatever the library needs per thread. */
    default Function<String, Mutex> mutexesOfOneThread() {
        return this::mutex;
    }

    @Override
    void close();
}
