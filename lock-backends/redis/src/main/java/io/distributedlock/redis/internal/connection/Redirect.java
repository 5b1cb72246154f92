package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.store.Causes;
import io.lettuce.core.RedisCommandExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A MOVED or ASK reply: a server of a Cluster did not run the command, because another one has its hash slot.
 *
 * @param isAsk whether the slot is still migrating: the target runs only this command, after ASKING
 * @param host the target host as the Cluster knows it; empty for the host of the server that replied
 */
public record Redirect(boolean isAsk, String host, int port) {

    private static final Pattern REPLY = Pattern.compile("(MOVED|ASK) \\d+ (\\S*):(\\d+)");

    /** Returns {@code null} for any other failure, or if the server does not know the target's endpoint. */
    public static @Nullable Redirect of(Throwable error) {
        if (!(error instanceof RedisCommandExecutionException)) {
            return null;
        }
        Matcher reply = REPLY.matcher(String.valueOf(error.getMessage()));
        return reply.lookingAt() && !reply.group(2).equals("?")
                ? new Redirect(reply.group(1).equals("ASK"), reply.group(2), Integer.parseInt(reply.group(3)))
                : null;
    }

    /** Whether a server did not run a command, because its slot is migrating and no server has all its keys. */
    public static boolean isTryAgain(Throwable error) {
        return ErrorReply.of(Causes.root(error)) == ErrorReply.SLOT_MIGRATING;
    }
}
