package io.distributedlock.internal.store;

import io.distributedlock.LockMode;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The lock mode and permit limit of a queued claim. One rule covers every kind of lock in every store: claims are
 * queued in the order in which the store received them (FIFO), and the holders are always at the head of the queue. A
 * claim holds the lock if all claims ahead of it do and it is compatible with them.
 *
 * <p>No claim starves: a writer waits only for the readers ahead of it, because later readers queue behind it.
 *
 * @param mode an {@link LockMode#EXCLUSIVE} claim is compatible with no other claim, a {@link LockMode#SHARED} one with
 *     other shared claims
 * @param permits the maximum number of holders of a shared lock, including this claim; 0 = no limit. If claims differ,
 *     each is checked against its own limit
 */
public record Place(LockMode mode, int permits) {

    private static final String EXCLUSIVE = "x";
    private static final Pattern SHARED = Pattern.compile("s\\d{1,10}");

    /**
     * Parses the result of {@link #kind()}. An unknown kind comes from a later version and is treated as exclusive.
     *
     * @param kind the stored string
     * @return the mode and permit limit
     */
    public static Place ofKind(String kind) {
        return !kind.equals(EXCLUSIVE) && SHARED.matcher(kind).matches()
                ? new Place(LockMode.SHARED, (int) Math.min(Integer.MAX_VALUE, Long.parseLong(kind.substring(1))))
                : new Place(LockMode.EXCLUSIVE, 0);
    }

    /**
     * Returns the stored form: {@code x} for exclusive, or {@code s} followed by the permit limit for shared.
     *
     * @return a string without spaces
     */
    public String kind() {
        return mode == LockMode.EXCLUSIVE ? EXCLUSIVE : "s" + permits;
    }

    /**
     * Counts the holders in a queue.
     *
     * @param queue all claims of one lock, in the order of their arrival
     * @return how many claims at the head of the queue hold the lock
     */
    public static int holders(List<Place> queue) {
        int holders = 0;
        while (holders < queue.size() && queue.get(holders).fitsBehind(holders, queue)) {
            holders++;
        }
        return holders;
    }

    /** All holders have the mode of the first one. */
    private boolean fitsBehind(int holders, List<Place> queue) {
        return holders == 0
                || (mode == LockMode.SHARED
                        && queue.getFirst().mode == LockMode.SHARED
                        && (permits == 0 || holders < permits));
    }
}
