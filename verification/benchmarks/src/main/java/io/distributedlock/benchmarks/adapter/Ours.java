package io.distributedlock.benchmarks.adapter;

import com.mongodb.client.MongoClient;
import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.engine.LockEngineBuilder;
import io.distributedlock.etcd.EtcdLockBackend;
import io.distributedlock.jdbc.JdbcLockBackend;
import io.distributedlock.mongodb.MongoLockBackend;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.zookeeper.ZooKeeperLockBackend;
import io.distributedlock.zookeeper.ZooKeeperSettings;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** This library's engine on one of its backends. */
final class Ours implements LockKinds {

    private static final String NAMESPACE = "bench";

    /** The same as for the other libraries. */
    private static final Duration LEASE_TIME = Duration.ofSeconds(15);

    /** As for Curator. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private final LockBackend backend;
    private final LockEngine engine;
    private final Runnable closeClient;

    private Ours(LockBackend backend, UnaryOperator<LockEngineBuilder> options) {
        this(backend, options, () -> {});
    }

    private Ours(LockBackend backend, UnaryOperator<LockEngineBuilder> options, Runnable closeClient) {
        this.closeClient = closeClient;
        this.backend = backend;
        this.engine = options.apply(
                        LockEngine.builder(backend).leaseTime(LEASE_TIME).waitTime(Duration.ofMinutes(2)))
                .build();
        connect();
    }

    /** Connects eagerly, like the other libraries; our backends connect on first use. */
    private void connect() {
        engine.acquire(LockRequest.of("first:" + UUID.randomUUID())).release();
    }

    static Ours onRedis(String address, UnaryOperator<LockEngineBuilder> options) {
        return new Ours(
                RedisLockBackend.builder(RedisURI.create("redis://" + address))
                        .namespace(NAMESPACE)
                        .build(),
                options);
    }

    static Ours onZooKeeper(String address, UnaryOperator<LockEngineBuilder> options) {
        ZooKeeperSettings defaults = ZooKeeperSettings.of(address, NAMESPACE);
        ZooKeeperSettings settings = new ZooKeeperSettings(
                address, SESSION_TIMEOUT, defaults.connectionTimeout(), defaults.root(), NAMESPACE);
        return new Ours(new ZooKeeperLockBackend(settings), options);
    }

    static Ours onEtcd(String address, UnaryOperator<LockEngineBuilder> options) {
        return new Ours(new EtcdLockBackend(JetcdLocks.connect(address), "/locks", NAMESPACE, LEASE_TIME), options);
    }

    static Ours onDatabase(DataSource database) {
        return new Ours(new JdbcLockBackend(database, NAMESPACE, "distributed_lock"), UnaryOperator.identity());
    }

    static Ours onPlainSql(DataSource database, int connections) {
        return new Ours(
                new JdbcLockBackend(
                        database, NAMESPACE, "plain_lock", "select clock_timestamp() at time zone 'utc'", connections),
                UnaryOperator.identity());
    }

    static Ours onMongoDb(String address) {
        MongoClient client = MongoBaseline.connect(address);
        return new Ours(
                new MongoLockBackend(client, NAMESPACE, "bench", "distributed_lock"),
                UnaryOperator.identity(),
                client::close);
    }

    @Override
    public Mutex mutex(String name) {
        return new OurMutex(engine, LockRequest.of(name));
    }

    @Override
    public Mutex group(List<String> names) {
        return new OurGroup(engine, names.stream().map(LockRequest::of).toList());
    }

    @Override
    public Mutex reader(String name) {
        return new OurMutex(engine, LockRequest.of(name).shared());
    }

    @Override
    public Mutex permit(String name, int permits) {
        return new OurMutex(engine, LockRequest.of(name).permits(permits));
    }

    @Override
    public void close() {
        engine.close();
        backend.close();
        closeClient.run();
    }

    private static final class OurGroup implements Mutex {

        private final LockEngine engine;
        private final List<LockRequest> requests;
        private @Nullable LeaseGroup group;

        OurGroup(LockEngine engine, List<LockRequest> requests) {
            this.engine = engine;
            this.requests = requests;
        }

        @Override
        public long acquire() {
            LeaseGroup taken = engine.acquireAll(requests);
            group = taken;
            return taken.leases().getFirst().fencingToken();
        }

        @Override
        public void release() {
            Objects.requireNonNull(group).close();
        }
    }

    private static final class OurMutex implements Mutex {

        private final LockEngine engine;
        private final LockRequest request;
        private @Nullable Lease lease;

        OurMutex(LockEngine engine, LockRequest request) {
            this.engine = engine;
            this.request = request;
        }

        @Override
        public long acquire() {
            Lease taken = engine.acquire(request);
            lease = taken;
            return taken.fencingToken();
        }

        @Override
        public boolean tryAcquire() {
            Optional<Lease> taken = engine.tryAcquire(request.waitTime(Duration.ZERO));
            taken.ifPresent(granted -> lease = granted);
            return taken.isPresent();
        }

        @Override
        public boolean isLost() {
            return !Objects.requireNonNull(lease).isHeld();
        }

        @Override
        public void release() {
            Lease taken = Objects.requireNonNull(lease);
            lease = null;
            ReleaseOutcome outcome = taken.release();
            if (outcome != ReleaseOutcome.RELEASED && outcome != ReleaseOutcome.DEFERRED) {
                throw new IllegalStateException("Release of %s returned %s; loss: %s"
                        .formatted(
                                taken.name(),
                                outcome,
                                taken.lost().toCompletableFuture().getNow(null)));
            }
        }
    }
}
