package io.distributedlock.benchmarks.measure;

/** Checks a lock's safety properties, such as mutual exclusion and increasing fencing tokens. */
public interface Guard {

    /**
     * Called after a worker has acquired the lock.
     *
     * @param worker a positive ID, unique among the users of this lock
     * @param token the fencing token, or zero if there is none
     */
    void entered(int worker, long token);

    /** Called before a worker releases the lock. */
    void left(int worker);

    /** Returns the violations that this guard detected in this JVM. */
    Violations violations();
}
