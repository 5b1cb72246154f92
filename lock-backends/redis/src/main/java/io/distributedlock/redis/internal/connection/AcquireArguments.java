package io.distributedlock.redis.internal.connection;

/**
 * The arguments of {@link Script#ACQUIRE}, in the order in which it reads them. Times are in milliseconds.
 *
 * @param tokenRetention how long the last token of the hash slot is kept
 * @param holder as it is stored
 * @param lease how long a grant lasts, with lock-delay
 * @param waitTime what is left of it
 * @param tokens how many the claim asks for
 * @param info who that is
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

    /** Whether both agree in what a batch sends only once. */
    boolean canShareBatchWith(AcquireArguments other) {
        return lease.equals(other.lease) && tokens.equals(other.tokens) && terms.equals(other.terms);
    }
}
