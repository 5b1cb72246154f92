package io.distributedlock.benchmarks.adapter;

import static io.distributedlock.benchmarks.adapter.Adapter.Trait.BASELINE;
import static io.distributedlock.benchmarks.adapter.Adapter.Trait.OURS;
import static io.distributedlock.benchmarks.adapter.Adapter.Trait.TOKENS;
import static io.distributedlock.benchmarks.adapter.Adapter.Trait.WAITS;
import static io.distributedlock.benchmarks.adapter.Store.ETCD;
import static io.distributedlock.benchmarks.adapter.Store.MARIADB;
import static io.distributedlock.benchmarks.adapter.Store.MONGODB;
import static io.distributedlock.benchmarks.adapter.Store.MYSQL;
import static io.distributedlock.benchmarks.adapter.Store.POSTGRESQL;
import static io.distributedlock.benchmarks.adapter.Store.REDIS;
import static io.distributedlock.benchmarks.adapter.Store.ZOOKEEPER;

import io.distributedlock.ReleaseMode;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/** The registry of all adapters. */
public final class Adapters {

    private static final List<Adapter> ALL = List.of(
            new Adapter("baseline", REDIS, Set.of(BASELINE), RedisBaseline::new),
            new Adapter(
                    "ours-redis",
                    REDIS,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onRedis(address, UnaryOperator.identity())),
            new Adapter(
                    "ours-redis-no-handoff",
                    REDIS,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onRedis(address, options -> options.localHandOffs(0))),
            new Adapter(
                    "ours-redis-pipelined",
                    REDIS,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onRedis(address, options -> options.release(ReleaseMode.PIPELINED))),
            new Adapter("redisson", REDIS, Set.of(WAITS), RedissonLocks::plain),
            new Adapter("redisson-fenced", REDIS, Set.of(TOKENS, WAITS), RedissonLocks::fenced),
            new Adapter(
                    "integration-pubsub",
                    REDIS,
                    Set.of(WAITS),
                    address -> new SpringIntegrationLocks(address, RedisLockType.PUB_SUB_LOCK)),
            new Adapter("shedlock", REDIS, Set.of(), ShedLocks::onRedis),
            new Adapter("baseline-zookeeper", ZOOKEEPER, Set.of(BASELINE), ZooKeeperBaseline::new),
            new Adapter(
                    "ours-zookeeper",
                    ZOOKEEPER,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onZooKeeper(address, UnaryOperator.identity())),
            new Adapter("curator", ZOOKEEPER, Set.of(WAITS), CuratorLocks::new),
            new Adapter("baseline-etcd", ETCD, Set.of(BASELINE), EtcdBaseline::new),
            new Adapter(
                    "ours-etcd",
                    ETCD,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onEtcd(address, UnaryOperator.identity())),
            new Adapter("jetcd", ETCD, Set.of(WAITS), JetcdLocks::new),
            new Adapter("baseline-postgresql", POSTGRESQL, Set.of(BASELINE), PostgresBaseline::new),
            new Adapter(
                    "ours-postgresql",
                    POSTGRESQL,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onDatabase(Postgres.unpooled(address))),
            plainSql("ours-plain-sql", 2),
            plainSql("ours-plain-sql-10", 10),
            plainSql("ours-plain-sql-20", 20),
            new Adapter("integration-postgresql", POSTGRESQL, Set.of(WAITS), IntegrationJdbcLocks::new),
            new Adapter(
                    "shedlock-postgresql",
                    POSTGRESQL,
                    Set.of(),
                    address -> ShedLocks.onDatabase(Postgres.pool(address))),
            new Adapter(
                    "ours-mariadb",
                    MARIADB,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onDatabase(MySql.MARIADB.unpooled(address))),
            new Adapter(
                    "shedlock-mariadb",
                    MARIADB,
                    Set.of(),
                    address -> ShedLocks.onDatabase(MySql.MARIADB.pool(address))),
            new Adapter(
                    "ours-mysql",
                    MYSQL,
                    Set.of(OURS, TOKENS, WAITS),
                    address -> Ours.onDatabase(MySql.MYSQL.unpooled(address))),
            new Adapter("shedlock-mysql", MYSQL, Set.of(), address -> ShedLocks.onDatabase(MySql.MYSQL.pool(address))),
            new Adapter("baseline-mongodb", MONGODB, Set.of(BASELINE), MongoBaseline::new),
            new Adapter("ours-mongodb", MONGODB, Set.of(OURS, TOKENS, WAITS), Ours::onMongoDb),
            new Adapter("shedlock-mongodb", MONGODB, Set.of(), ShedLocks::onMongoDb));

    private Adapters() {}

    /** Returns all adapters in report order, with each store's baseline first. */
    public static List<Adapter> all() {
        return ALL;
    }

    /** Returns the baseline that the locks on a store are compared with. */
    public static Adapter baseline(Store store) {
        return ALL.stream()
                .filter(adapter -> adapter.store() == store && adapter.has(BASELINE))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the adapter with the given name. */
    public static Adapter named(String name) {
        return ALL.stream()
                .filter(adapter -> adapter.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown adapter '" + name + "'; choose from "
                        + ALL.stream().map(Adapter::name).toList()));
    }

    private static Adapter plainSql(String name, int connections) {
        return new Adapter(
                name,
                POSTGRESQL,
                Set.of(OURS, TOKENS, WAITS),
                address -> Ours.onPlainSql(Postgres.unpooled(address), connections));
    }
}
