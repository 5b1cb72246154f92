package io.distributedlock.sample.server;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** The stores that the sample can run. */
public enum StoreKind {
    ZOOKEEPER(2181, 1, "lock.zookeeper.connect-string", ""),
    REDIS(6379, 1, "lock.redis.url", "redis://"),
    REDIS_QUORUM(6381, 3, "lock.redis.quorum.urls", "redis://"),
    ETCD(2379, 1, "lock.etcd.endpoints", "http://"),
    MONGODB(27017, 1, "spring.mongodb.uri", "mongodb://");

    private final int defaultPort;
    private final int servers;
    private final String addressKey;
    private final String scheme;

    StoreKind(int defaultPort, int servers, String addressKey, String scheme) {
        this.defaultPort = defaultPort;
        this.servers = servers;
        this.addressKey = addressKey;
        this.scheme = scheme;
    }

    /** Returns the store for a {@code lock.backend}; empty if that backend needs no separate server. */
    public static Optional<StoreKind> of(String backend) {
        return Arrays.stream(values())
                .filter(kind -> kind.backend().equals(backend))
                .findFirst();
    }

    int defaultPort() {
        return defaultPort;
    }

    /** Returns the ports of the store's servers, which are consecutive. */
    IntStream ports(int first) {
        return IntStream.range(first, first + servers);
    }

    /** The property that holds the store's address. */
    public String addressKey() {
        return addressKey;
    }

    String address(int firstPort) {
        return ports(firstPort).mapToObj(port -> scheme + "127.0.0.1:" + port).collect(joining(","));
    }

    StoreServer newServer() {
        return switch (this) {
            case ZOOKEEPER -> new EmbeddedZooKeeper();
            case REDIS -> new RedisProcess();
            case REDIS_QUORUM ->
                new SeveralServers(ports(0).mapToObj(_ -> new RedisProcess()).toList());
            case ETCD -> new EtcdProcess();
            case MONGODB -> new MongoDbProcess();
        };
    }

    /** The value of {@code lock.backend}. */
    public String backend() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
