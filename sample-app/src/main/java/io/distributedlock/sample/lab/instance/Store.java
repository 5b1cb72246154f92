package io.distributedlock.sample.lab.instance;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.etcd.EtcdLockBackend;
import io.distributedlock.jdbc.JdbcLockBackend;
import io.distributedlock.mongodb.MongoLockBackend;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.redis.quorum.RedisQuorumLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.zookeeper.ZooKeeperLockBackend;
import io.distributedlock.zookeeper.ZooKeeperSettings;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A lock store, and the network between it and one instance.
 *
 * @param closeClient closes the client, if the backend does not
 */
record Store(LockBackend backend, Network network, Runnable closeClient) implements AutoCloseable {

    private static final String ROOT = "/locks";
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(1);

    private Store(LockBackend backend, Network network) {
        this(backend, network, () -> {});
    }

    static Store open(StoreAddress store, String namespace) throws IOException {
        if (store.backend().equals("jdbc")) {
            CuttableDatabase database = new CuttableDatabase(store);
            return new Store(new JdbcLockBackend(database, namespace, "distributed_lock"), database);
        }
        List<String> servers = List.of(store.address().split(","));
        Relays relays = Relays.to(servers);
        if (store.backend().equals("mongodb")) {
            MongoClient client =
                    MongoClients.create(relays.addresses("mongodb://").getFirst() + "/?directConnection=true");
            return new Store(
                    new MongoLockBackend(client, namespace, "test", "distributed_lock"), relays, client::close);
        }
        return new Store(
                switch (store.backend()) {
                    case "redis" ->
                        RedisLockBackend.builder(relays.redis(servers).getFirst())
                                .namespace(namespace)
                                .build();
                    case "redis-quorum" ->
                        RedisQuorumLockBackend.builder(relays.redis(servers))
                                .maxLeaseTime(LabInstance.LEASE_TIME)
                                .namespace(namespace)
                                .build();
                    case "zookeeper" ->
                        new ZooKeeperLockBackend(new ZooKeeperSettings(
                                String.join(",", relays.addresses("")),
                                LabInstance.LEASE_TIME,
                                CONNECTION_TIMEOUT,
                                ROOT,
                                namespace));
                    case "etcd" ->
                        new EtcdLockBackend(
                                Client.builder()
                                        .endpoints(relays.addresses("http://").toArray(String[]::new)),
                                ROOT,
                                namespace,
                                EtcdLockBackend.MIN_SESSION_TIME);
                    default ->
                        throw new IllegalArgumentException("The laboratory has no store '" + store.backend() + "'");
                },
                relays);
    }

    @Override
    public void close() {
        backend.close();
        closeClient.run();
        network.close();
    }
}
