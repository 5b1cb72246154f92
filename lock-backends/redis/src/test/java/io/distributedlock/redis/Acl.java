package io.distributedlock.redis;

import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates Redis users. */
public final class Acl {

    private Acl() {}

    /** Applies rules that are separated by spaces. Omits those for channels on Redis 6.0, which allows all channels. */
    public static void setUser(RedisCommands<String, String> server, String user, String rules) {
        boolean hasChannelRules = !Redis.isVersion60(server);
        CommandArgs<String, String> arguments =
                new CommandArgs<>(StringCodec.UTF8).add("SETUSER").add(user);
        Stream.of(rules.split(" "))
                .filter(rule -> hasChannelRules || !(rule.startsWith("&") || rule.equals("resetchannels")))
                .forEach(arguments::add);
        server.dispatch(CommandType.ACL, new StatusOutput<>(StringCodec.UTF8), arguments);
    }

    /** Creates a user with the manual's rules for this server's version, and the password "secret". */
    public static void setDocumentedUser(RedisCommands<String, String> server, String user, String namespace) {
        String rules = inManual("ACL SETUSER locks (.*)").replace("'", "").replace("orders", namespace);
        server.aclDeluser(user);
        setUser(server, user, rules);
        if (Redis.isVersion60(server)) {
            setUser(server, user, inManual("no channel patterns.*? add `(.*?)`"));
        }
    }

    /** As {@link #setDocumentedUser}, with the manual's changes for a Cluster. */
    static void setDocumentedClusterUser(RedisCommands<String, String> server, String user, String namespace) {
        setDocumentedUser(server, user, namespace);
        setUser(server, user, "-pubsub " + inManual("A Cluster needs\\s`(.*?)`"));
    }

    private static String inManual(String pattern) {
        try {
            String page = Files.readString(Path.of("../../docs/operations/redis.md"));
            return Pattern.compile(pattern)
                    .matcher(page)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
