package io.distributedlock.benchmarks.measure;

import io.distributedlock.benchmarks.adapter.Mutex;

/** Acquires a lock, works and releases it, checked by a guard. Cycles through its locks if it has several. */
final class LockStep implements Load.Step {

    private final int worker;
    private final Mutex[] mutexes;
    private final Guard[] guards;
    private final long workNanos;
    private int next;
    private long entries;

    LockStep(int worker, Mutex[] mutexes, Guard[] guards, long workNanos) {
        this.worker = worker;
        this.mutexes = mutexes;
        this.guards = guards;
        this.workNanos = workNanos;
    }

    @Override
    public void run() throws Exception {
        int turn = next;
        next = turn + 1 == mutexes.length ? 0 : turn + 1;
        long token = mutexes[turn].acquire();
        guards[turn].entered(worker, token);
        entries++;
        Work.busy(workNanos);
        guards[turn].left(worker);
        mutexes[turn].release();
    }

    /** The entry count of this step's thread, which does not depend on the lock's protection. */
    long entries() {
        return entries;
    }
}
