package io.distributedlock.redis;

/** The parsed reply of the acquire script. */
sealed interface AcquireReply {

    /** The claim holds the lock, with a full lease counted from when the script ran. */
    record Granted(long token, int tokens) implements AcquireReply {}

    /**
     * Another claim has the lock.
     *
     * @param freeInMillis when the lock expires unless its holder renews it
     */
    record Taken(InQueue inQueue, long freeInMillis) implements AcquireReply {}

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
        String[] field = reply.split(" ", -1);
        return switch (field[0]) {
            case "granted" -> new Granted(Long.parseLong(field[1]), Integer.parseInt(field[2]));
            case "queued" -> taken(InQueue.NEW, field);
            case "waiting" -> taken(InQueue.SAME, field);
            case "taken" -> taken(InQueue.NO, field);
            case "more" -> new More();
            case "gone" -> new Gone();
            default -> throw new IllegalStateException("Redis replied to an acquire with " + reply);
        };
    }

    private static Taken taken(InQueue inQueue, String[] field) {
        return new Taken(inQueue, Long.parseLong(field[1]));
    }
}
