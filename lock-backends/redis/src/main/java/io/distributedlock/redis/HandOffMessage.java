package io.distributedlock.redis;

import io.distributedlock.redis.internal.server.FieldCodec;
import org.jspecify.annotations.Nullable;

/** A notification that a script publishes to a waiting claim. */
sealed interface HandOffMessage {

    /** The claim's holder id. */
    String holder();

    /**
     * The claim has the lock, with a provisional lease that its next poll extends. The message's other fields are for
     * peers that start to work under that lease.
     */
    record Granted(String holder, long token) implements HandOffMessage {}

    /** The lock may be free after this delay, so the claim should retry then. */
    record RetryLater(String holder, long inMillis) implements HandOffMessage {}

    /** Returns {@code null} for an unknown message, since any client can publish to the channel. */
    static @Nullable HandOffMessage parse(String text) {
        String[] field = text.split(" ", -1);
        try {
            if (field[0].equals("granted") && field.length == 6) {
                return new Granted(FieldCodec.decode(field[1]), Long.parseLong(field[2]));
            }
            if (field[0].equals("look") && field.length == 3) {
                return new RetryLater(FieldCodec.decode(field[1]), Long.parseLong(field[2]));
            }
        } catch (IllegalArgumentException _) {
            return null;
        }
        return null;
    }
}
