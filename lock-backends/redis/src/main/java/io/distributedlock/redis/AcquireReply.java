package io.distributedlock.redis;

/** The parsed reply of the acquire script. */
sealed interface AcquireReply {

    /** The claim holds the lock, with a full lease counted from when the script ran. */
    record Granted(long token, int tokens) implements AcquireReply {}

    /**
     * Another claim has the lock.
     *
     * @param freeInMillis when the lock expires unless its holder renews it
     * @param atMicros the server's time
     */
    record Taken(InQueue inQueue, long freeInMillis, long atMicros) implements AcquireReply {}

    /** Whether a claim that did not get the lock is in the queue now. */
    enum InQueue {

        /** Not queued, because the claim has no wait time. */
        NO,

        /** Queued by this request. */
        NEW,

        /** Already queued. */
        SAME
    }

    /** The script stopped early to avoid blocking the server: retry immediately. */
    record More() implements AcquireReply {}

    /** The claim was released before this request reached the server. */
    record Gone() implements AcquireReply {}

    static AcquireReply parse(String reply) {
        int first = reply.indexOf(' ');
        int second = reply.indexOf(' ', first + 1);
        if (first < 0 || second < 0) {
            return switch (reply) {
                case "more" -> new More();
                case "gone" -> new Gone();
                default -> throw unknown(reply);
            };
        }
        long one = Long.parseLong(reply, first + 1, second, 10);
        long other = Long.parseLong(reply, second + 1, reply.length(), 10);
        return switch (reply.substring(0, first)) {
            case "granted" -> new Granted(one, Math.toIntExact(other));
            case "queued" -> new Taken(InQueue.NEW, one, other);
            case "waiting" -> new Taken(InQueue.SAME, one, other);
            case "taken" -> new Taken(InQueue.NO, one, other);
            default -> throw unknown(reply);
        };
    }

    private static IllegalStateException unknown(String reply) {
        return new IllegalStateException("Redis replied to an acquire with " + reply);
    }
}
