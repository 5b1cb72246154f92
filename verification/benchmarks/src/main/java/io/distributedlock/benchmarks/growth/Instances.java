package io.distributedlock.benchmarks.growth;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.LockRequest;
import io.distributedlock.benchmarks.adapter.Postgres;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.etcd.EtcdLockBackend;
import io.distributedlock.jdbc.JdbcLockBackend;
import io.distributedlock.mongodb.MongoLockBackend;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.zookeeper.ZooKeeperLockBackend;
import io.distributedlock.zookeeper.ZooKeeperSettings;
import io.etcd.jetcd.Client;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Engines with default settings, each with its own backend. They share client libraries where a backend allows that,
 * because hundreds of clients would need thousands of threads.
 */
final class Instances {

    private static final Duration LEASE_TIME = Duration.ofSeconds(15);
    private static final String NAMESPACE = "bench";
    private static final int ETCD_CLIENTS = 10;

    private final IntFunction<LockBackend> backends;
    private final List<LockEngine> engines = new ArrayList<>();

    Instances(Store store, String address) {
        backends = switch (store) {
            case REDIS -> {
                RedisURI uri = RedisURI.create("redis://" + address);
                RedisClient client = RedisClient.create(uri);
                yield _ -> RedisLockBackend.builder(() -> client, uri)
                        .namespace(NAMESPACE)
                        .build();
            }
            case ZOOKEEPER -> _ -> new ZooKeeperLockBackend(ZooKeeperSettings.of(address, NAMESPACE));
            case ETCD -> {
                List<Client> clients = Stream.generate(() ->
                                Client.builder().endpoints("http://" + address).build())
                        .limit(ETCD_CLIENTS)
                        .toList();
                yield number ->
                        new EtcdLockBackend(clients.get(number % ETCD_CLIENTS), "/locks", NAMESPACE, LEASE_TIME);
            }
            case POSTGRESQL -> _ -> new JdbcLockBackend(Postgres.unpooled(address), NAMESPACE, "distributed_lock");
            case MARIADB, MYSQL -> throw new IllegalArgumentException("Growth is not measured on " + store);
            case MONGODB -> {
                MongoClient client = MongoClients.create(
                        "mongodb://" + address + "/?directConnection=true&w=majority&maxPoolSize=0");
                yield _ -> new MongoLockBackend(client, NAMESPACE, "bench", "distributed_lock");
            }
        };
    }

    /** Returns the given number of connected engines, and starts those that are missing. */
    List<LockEngine> first(int count) {
        int connected = engines.size();
        while (engines.size() < count) {
            engines.add(LockEngine.builder(backends.apply(engines.size()))
                    .leaseTime(LEASE_TIME)
                    .build());
        }
        for (int i = connected; i < count; i++) {
            LockRequest request = LockRequest.of("first:" + i).waitTime(Duration.ofSeconds(30));
            engines.get(i).acquire(request).release();
        }
        return List.copyOf(engines.subList(0, count));
    }
}
