package io.distributedlock.redis.internal.connection;

/** The keys of a script for one lock. {@code lock.lua} describes them, and reads them in this order. */
public record ScriptKeys(String lock, String queue, String slotToken, String nameToken, String holders, String leases) {

    /** The length of {@link #toArray}. */
    static final int COUNT = 6;

    /** The reverse of {@link #toArray}; ignores a tombstone. */
    static ScriptKeys of(String[] all) {
        return new ScriptKeys(all[0], all[1], all[2], all[3], all[4], all[5]);
    }

    /** Returns the tombstone in a result of {@link #withTombstone}. */
    static String tombstoneOf(String[] all) {
        return all[6];
    }

    /** Returns the keys for a lock that keeps its last token to itself. */
    public ScriptKeys withoutSlotToken() {
        return new ScriptKeys(lock, queue, nameToken, nameToken, holders, leases);
    }

    /** Returns the keys for a script that needs no tombstone. */
    public String[] toArray() {
        return new String[] {lock, queue, slotToken, nameToken, holders, leases};
    }

    /**
     * Returns the keys followed by a holder's tombstone.
     *
     * @param holder the encoded holder id
     */
    public String[] withTombstone(String holder) {
        return new String[] {lock, queue, slotToken, nameToken, holders, leases, tombstone(holder)};
    }

    /**
     * Names the key that marks a claim as withdrawn.
     *
     * @param holder the encoded holder id
     */
    public String tombstone(String holder) {
        return lock + ":gone:" + holder;
    }
}
