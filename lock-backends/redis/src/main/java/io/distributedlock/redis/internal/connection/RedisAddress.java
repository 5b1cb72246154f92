package io.distributedlock.redis.internal.connection;

import io.lettuce.core.RedisURI;
import java.util.stream.Collectors;

/** Formats a server address for messages, without credentials. */
public final class RedisAddress {

    private RedisAddress() {}

    public static String of(RedisURI uri) {
        String scheme = uri.isSsl() ? "rediss" : "redis";
        if (!uri.getSentinels().isEmpty()) {
            return scheme + "-sentinel://"
                    + uri.getSentinels().stream().map(RedisAddress::server).collect(Collectors.joining(","))
                    + "/" + uri.getDatabase() + "#" + uri.getSentinelMasterId();
        }
        if (uri.getSocket() != null) {
            return "redis-socket://" + uri.getSocket();
        }
        return scheme + "://" + server(uri) + (uri.getDatabase() == 0 ? "" : "/" + uri.getDatabase());
    }

    private static String server(RedisURI uri) {
        String host = String.valueOf(uri.getHost());
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + uri.getPort();
    }
}
