package io.distributedlock.engine;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the calls that wait for a lock, so that an unreachable store cannot fill the heap with them. The last tenth of
 * the limit is a reserve, of which each lock gets only a few calls. So hot locks leave room for all others.
 */
final class WaitingCalls {

    private static final int DEFAULT_LIMIT = 50_000;

    /** Twice the memory that a call uses while Redis does not reply, so that half of the heap is left. */
    private static final int HEAP_BYTES_PER_CALL = 10_000;

    private static final int MAX_SHARE = 16;

    private final int limit;
    private final int reserve;

    /** How many calls of each lock were admitted from the reserve. Empty while the reserve is not in use. */
    private final Map<String, Integer> fromReserve = new ConcurrentHashMap<>();

    private final AtomicInteger waiting = new AtomicInteger();

    WaitingCalls(int limit) {
        this.limit = limit;
        this.reserve = limit < 4 ? 0 : Math.max(2, limit / 10);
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
                throw LockExceptions.tooManyWaiting(name, limit);
            }
            // At most half of the remaining capacity, so that a call with many locks cannot starve the others.
            int admitted = Math.max(1, Math.min(locks, (limit - before) / 2));
            if (waiting.compareAndSet(before, before + admitted)) {
                if (before >= limit - reserve
                        && fromReserve.merge(name, 1, Integer::sum) > Math.min(MAX_SHARE, reserve / 2)) {
                    leave(name, admitted);
                    throw LockExceptions.tooManyWaitingForOneLock(name, limit);
                }
                return admitted;
            }
        }
    }

    /** Any call of a lock that leaves makes room for another one of that lock. */
    void leave(String name, int locks) {
        waiting.addAndGet(-locks);
        if (!fromReserve.isEmpty()) {
            fromReserve.computeIfPresent(name, (_, calls) -> calls == 1 ? null : calls - 1);
        }
    }

    int count() {
        return waiting.get();
    }
}
