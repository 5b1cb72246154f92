package io.distributedlock.engine;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Limits a warning about a lease to one for each place in the application's code. */
final class WarnedPlaces {

    /** Bounded, because code may be generated. */
    private static final int MAX_PLACES = 200;

    private final Set<String> places = ConcurrentHashMap.newKeySet();

    /** Callers whose warning has named no acquisition. The next one that is recorded is probably the same. */
    private final Set<String> withoutAcquisition = ConcurrentHashMap.newKeySet();

    /**
     * Remembers the calling code, and the code that acquired the lease. The latter is not always recorded.
     *
     * @return whether one of them is new
     */
    boolean add(ActiveLease lease) {
        return places.size() < MAX_PLACES && add(CallSites.caller(), CallSites.acquiredAt(lease));
    }

    /** Adds both places atomically. Otherwise two concurrent calls could each add one of them, and both would warn. */
    synchronized boolean add(String caller, String acquiredAt) {
        if (places.size() >= MAX_PLACES) { // others may have added places while this call waited
            return false;
        }
        boolean isNew = places.add(caller);
        if (acquiredAt.isEmpty()) {
            return isNew && withoutAcquisition.add(caller);
        }
        return (places.add(acquiredAt) && !withoutAcquisition.remove(caller)) || isNew;
    }
}
