package io.distributedlock.benchmarks.adapter;

import java.util.List;

/** A client that also has groups of locks, read locks and semaphores. Each result is for one thread. */
public interface LockKinds extends LockClient {

    /** Returns several exclusive locks that are acquired in one call and released in one call. */
    Mutex group(List<String> names);

    /** Returns the read lock of a name. */
    Mutex reader(String name);

    /** Returns one permit of a semaphore that has the given number of permits. */
    Mutex permit(String name, int permits);
}
