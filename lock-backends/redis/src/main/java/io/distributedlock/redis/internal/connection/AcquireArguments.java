package io.distributedlock.redis.internal.connection;

/**
 * The arguments of {@link Script#ACQUIRE}, in the order in which it reads them. Times are in milliseconds.
 *
 * @param tokenRetention how long the last token of the hash slot is kept
 * @param holder the encoded holder id
 * @param lease the TTL of a grant, including the lock-delay
 * @param waitTime the remaining wait time
 * @param tokens the number of fencing tokens requested
 * @param info the lock kind and holder info
 * @param terms inbox, claim time, lock-delay and wait time of the claim as it is queued
 */
public record AcquireArguments(
        String tokenRetention, String holder, String lease, String waitTime, String tokens, String info, String terms) {

    /** The reverse of {@link #toArray}. */
    static AcquireArguments of(String[] all) {
        return new AcquireArguments(all[0], all[1], all[2], all[3], all[4], all[5], all[6]);
    }

    public String[] toArray() {
        return new String[] {tokenRetention, holder, lease, waitTime, tokens, info, terms};
    }

    /** Whether both requests have the same values for the arguments that a batch sends only once. */
    boolean canShareBatchWith(AcquireArguments other) {
        return lease.equals(other.lease) && tokens.equals(other.tokens) && terms.equals(other.terms);
    }
}
