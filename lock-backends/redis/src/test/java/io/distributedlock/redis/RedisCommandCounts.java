package io.distributedlock.redis;

import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The number of commands that a server has run.
 *
 * @param scripts script calls, which are the backend's requests
 * @param nested commands that scripts ran, if clients send nothing but scripts
 * @param pings one a second of each client whose claims wait
 */
public record RedisCommandCounts(long scripts, long nested, long pings) {

    private static final Pattern LINE = Pattern.compile("cmdstat_([^:|]+)[^:]*:calls=(\\d+)");
    private static final Set<String> SCRIPTS = Set.of("eval", "evalsha");

    /** Commands that are not counted: those that tests send, and those that clients send when they connect. */
    private static final Set<String> IGNORED = Set.of("script", "info", "hello", "client", "command", "subscribe");

    public static RedisCommandCounts of(String commandstats) {
        long scripts = 0;
        long nested = 0;
        long pings = 0;
        for (MatchResult line : LINE.matcher(commandstats).results().toList()) {
            long calls = Long.parseLong(line.group(2));
            if (SCRIPTS.contains(line.group(1))) {
                scripts += calls;
            } else if (line.group(1).equals("ping")) {
                pings += calls;
            } else if (!IGNORED.contains(line.group(1))) {
                nested += calls;
            }
        }
        return new RedisCommandCounts(scripts, nested, pings);
    }

    public RedisCommandCounts since(RedisCommandCounts before) {
        return new RedisCommandCounts(scripts - before.scripts, nested - before.nested, pings - before.pings);
    }
}
