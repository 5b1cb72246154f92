package io.distributedlock.engine;

import java.util.concurrent.atomic.AtomicInteger;

/** Limits the calls that wait for a lock, so that an unreachable store cannot fill the heap with them. */
final class WaitingCalls {

    private static final int DEFAULT_LIMIT = 50_000;

    /** Twice the memory that a call uses while Redis does not reply, so that half of the heap is left. */
    private static final int HEAP_BYTES_PER_CALL = 10_000;

    private final int limit;
    private final AtomicInteger waiting = new AtomicInteger();

    WaitingCalls(int limit) {
        this.limit = limit;
    }

    static int defaultLimit(long maxHeapBytes) {
        return (int) Math.min(DEFAULT_LIMIT, maxHeapBytes / HEAP_BYTES_PER_CALL);
    }

    /**
     * Counts a call once for each lock that it requests at the same time.
     *
     * @return how many of these locks it may request, to be passed to {@link #leave}; at least one
     * @throws io.distributedlock.LockBackendException if the limit is reached
     */
    int admit(String name, int locks) {
        while (true) {
            int before = waiting.get();
            if (before >= limit) {
                throw Failures.tooManyWaiting(name, limit);
            }
            // At most half of the remaining capacity, so that a call with many locks cannot starve the others.
            int admitted = Math.max(1, Math.min(locks, (limit - before) / 2));
            if (waiting.compareAndSet(before, before + admitted)) {
                return admitted;
            }
        }
    }

    void leave(int locks) {
        waiting.addAndGet(-locks);
    }

    int count() {
        return waiting.get();
    }
}
