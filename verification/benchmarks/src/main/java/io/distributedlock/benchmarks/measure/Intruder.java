package io.distributedlock.benchmarks.measure;

import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;

/** Tries to acquire locks that another client holds. Every attempt must be refused. */
public final class Intruder {

    private final LockClient client;
    private final Violations violations = new Violations();
    private final Failures failures = new Failures();

    /** Creates an intruder that uses the given client, which must not be the holder's. */
    public Intruder(LockClient client) {
        this.client = client;
    }

    /**
     * Tries an evenly spaced sample of the locks without waiting, and releases any that it acquires.
     *
     * @param prefix the prefix of the lock names, which end in an index from zero
     * @param count the number of held locks
     * @param attempts the maximum number of locks to try
     */
    public void tryLocks(String prefix, int count, int attempts) {
        int tried = Math.min(count, attempts);
        for (int i = 0; i < tried; i++) {
            String name = prefix + (long) i * count / tried;
            try {
                Mutex mutex = client.mutex(name);
                if (mutex.tryAcquire()) {
                    violations.add(name + " was granted while another client held it");
                    mutex.release();
                }
            } catch (Exception e) {
                failures.add(e.toString());
            }
        }
    }

    /** Returns the attempts that were wrongly granted. */
    public Violations violations() {
        return violations;
    }

    /** Describes the attempts that threw an exception; empty if there were none. */
    public String failures() {
        return failures.text();
    }
}
