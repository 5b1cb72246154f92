package io.distributedlock.engine;

import io.distributedlock.LockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The claims that one {@link LocalQueue} has in the store and that are not granted yet, oldest first. Guarded by that
 * queue.
 */
final class PendingClaims {

    /** Enough to keep a large semaphore busy across a network, and few enough to keep the store's queue short. */
    static final int MAX = 16;

    private final List<PendingClaim> claims = new ArrayList<>(1);
    private final int limit;
    private final boolean ofReaders;

    PendingClaims(ResolvedRequest request) {
        boolean exclusive = request.asked().mode() == LockMode.EXCLUSIVE;
        int permits = request.asked().permits();
        this.ofReaders = !exclusive && permits == 0;
        this.limit = exclusive ? 1 : ofReaders ? MAX : Math.min(permits, MAX);
    }

    boolean isEmpty() {
        return claims.isEmpty();
    }

    boolean isFull() {
        return claims.size() >= limit;
    }

    /** Whether one grant can serve several callers concurrently. */
    boolean areOfReaders() {
        return ofReaders;
    }

    List<PendingClaim> all() {
        return List.copyOf(claims);
    }

    void add(PendingClaim claim) {
        claims.add(claim);
    }

    /** @return how many claims are older; -1 if it is not pending */
    int remove(PendingClaim claim) {
        int index = claims.indexOf(claim);
        if (index >= 0) {
            claims.remove(index);
        }
        return index;
    }

    /** How many callers get the lock when all claims are granted. */
    int callersCovered() {
        int callers = 0;
        for (PendingClaim claim : claims) {
            callers += callersCoveredBy(claim);
        }
        return callers;
    }

    private int callersCoveredBy(PendingClaim claim) {
        return ofReaders ? claim.claim().tokens() : 1;
    }

    /**
     * Removes a claim that no caller needs; there must be at least one claim. Older claims are kept for their position
     * in the store, unless they time out first.
     *
     * @param first the first of the callers that wait; {@code null} if none does
     * @return {@code null} when all are needed
     */
    @Nullable
    PendingClaim removeSurplus(int callers, @Nullable Waiter first) {
        PendingClaim oldest = claims.getFirst();
        if (first == null || !oldest.fits(first.request())) {
            return claims.removeFirst();
        }
        int index = oldest.ends() - first.ends() < 0 ? 0 : claims.size() - 1;
        return callersCovered() - callersCoveredBy(claims.get(index)) >= callers ? claims.remove(index) : null;
    }
}
