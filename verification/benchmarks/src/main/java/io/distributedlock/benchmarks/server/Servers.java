package io.distributedlock.benchmarks.server;

import io.distributedlock.benchmarks.adapter.MySql;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.DatabaseServerExtension;
import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MongoDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.RedisServerExtension;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.zookeeper.Version;

/** The store servers of a run. Each is started on first use. */
public final class Servers implements AutoCloseable {

    private static final List<String> JVM = List.of("-Xmx512m");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Duration network;
    private final Map<Store, String> addresses = new EnumMap<>(Store.class);
    private final List<String> versions = new ArrayList<>();
    private final Deque<AutoCloseable> running = new ArrayDeque<>();

    /**
     * Creates an instance without starting any server.
     *
     * @param network the simulated one-way latency between clients and stores; zero for a direct connection
     */
    public Servers(Duration network) {
        this.network = network;
    }

    /**
     * Starts a store if necessary, and reports whether it is available.
     *
     * @param store the store
     * @return the reason why the store is unavailable, or empty if it is running
     * @throws Exception if the store is installed but does not start
     */
    public Optional<String> missing(Store store) throws Exception {
        try {
            address(store);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Returns a store's {@code host:port}, and starts the store if necessary. */
    public synchronized String address(Store store) throws Exception {
        String address = addresses.get(store);
        if (address == null) {
            address = throughNetwork(start(store));
            addresses.put(store, address);
        }
        return address;
    }

    /** Returns the names and versions of the started servers, for the report's header. */
    public synchronized List<String> versions() {
        return List.copyOf(versions);
    }

    private String start(Store store) throws Exception {
        return switch (store) {
            case REDIS -> {
                RedisServerExtension redis = RedisServerExtension.own();
                running.push(redis);
                redis.open();
                versions.add(redis.flavour());
                yield redis.uri().substring("redis://".length());
            }
            case ETCD -> {
                EtcdServerExtension etcd = EtcdServerExtension.cluster(1);
                running.push(etcd);
                etcd.open();
                versions.add(etcd.flavour());
                yield etcd.urls().getFirst().substring("http://".length());
            }
            case POSTGRESQL -> {
                PostgresServer postgres = PostgresServer.start();
                running.push(postgres);
                versions.add("PostgreSQL " + postgres.version());
                yield postgres.address();
            }
            case MARIADB -> startDatabase(MariaDbServerExtension.own(), MySql.MARIADB);
            case MYSQL -> startDatabase(MySqlServerExtension.own(), MySql.MYSQL);
            case MONGODB -> {
                MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);
                running.push(mongoDb);
                mongoDb.open();
                versions.add(mongoDb.flavour());
                yield mongoDb.addresses().getFirst();
            }
            default -> {
                versions.add("ZooKeeper " + Version.getVersion());
                yield startJvm(ZooKeeperMain.class);
            }
        };
    }

    private String startDatabase(DatabaseServerExtension server, MySql database) throws IOException {
        running.push(server);
        server.open();
        versions.add(server.flavour());
        String address = URI.create(server.url().substring("jdbc:".length())).getAuthority();
        database.createTables(address);
        return address;
    }

    private String throughNetwork(String address) throws IOException {
        return network.isZero() ? address : startJvm(NetworkMain.class, address, Long.toString(network.toNanos()));
    }

    /** Starts a JVM that prints its address and runs until it receives input. Returns the address. */
    private String startJvm(Class<?> main, String... arguments) throws IOException {
        ChildJvm jvm = ChildJvm.start(JVM, main, arguments);
        running.push(() -> {
            jvm.say("end");
            jvm.awaitLine("ended"::equals, TIMEOUT);
            jvm.close();
        });
        return jvm.awaitLine(line -> line.startsWith("127.0.0.1:"), TIMEOUT);
    }

    /** Stops everything in reverse start order, so a relay stops before its store. */
    @Override
    public synchronized void close() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
        addresses.clear();
    }
}
