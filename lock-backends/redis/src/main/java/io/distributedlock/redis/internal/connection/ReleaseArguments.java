package io.distributedlock.redis.internal.connection;

/**
 * The arguments of {@link Script#RELEASE}, in the order in which it reads them. Times are in milliseconds.
 *
 * @param tokenRetention how long the last token of the hash slot is kept
 * @param holder the encoded holder id
 * @param queuedClaim the holder's claim as it is queued; empty if unknown
 * @param keep how long the lock stays blocked after the release; 0 = not at all
 * @param tombstoneTime how long the holder's tombstone lasts; 0 = none is written
 * @param defersHandOff whether the waiters are only told to retry, which they do after their grace period
 */
public record ReleaseArguments(
        String tokenRetention,
        String holder,
        String queuedClaim,
        String keep,
        String tombstoneTime,
        boolean defersHandOff) {

    private static final int PLAIN_LENGTH = 2;

    /** Returns a release that only frees the lock: no keep time, no tombstone and no queued claim. */
    public static ReleaseArguments plain(String tokenRetention, String holder) {
        return new ReleaseArguments(tokenRetention, holder, "", "0", "0", false);
    }

    /** The reverse of {@link #toArray}. */
    static ReleaseArguments of(String[] all) {
        return all.length == PLAIN_LENGTH
                ? plain(all[0], all[1])
                : new ReleaseArguments(all[0], all[1], all[2], all[3], all[4], all[5].equals("1"));
    }

    /** A plain release omits its last four arguments, which the script has as defaults. */
    public String[] toArray() {
        return isPlain()
                ? new String[] {tokenRetention, holder}
                : new String[] {tokenRetention, holder, queuedClaim, keep, tombstoneTime, defersHandOff ? "1" : "0"};
    }

    ReleaseArguments deferringHandOff() {
        return new ReleaseArguments(tokenRetention, holder, queuedClaim, keep, tombstoneTime, true);
    }

    boolean isPlain() {
        return queuedClaim.isEmpty() && keep.equals("0") && tombstoneTime.equals("0") && !defersHandOff;
    }
}
