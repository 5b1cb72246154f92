package io.distributedlock.benchmarks.adapter;

/** A lock library with its connections to a store. Represents one application instance. */
public interface LockClient extends AutoCloseable {

    /** Returns an unacquired mutex for the named lock. Each thread needs a separate mutex. */
    Mutex mutex(String name);

    @Override
    void close();
}
