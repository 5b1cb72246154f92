package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.fenced.Database;
import java.util.List;

/** The registry of scenarios. */
public final class Scenarios {

    private static final List<Scenario> ALL = List.of(
            new Uncontended("S1", Store.REDIS, 1),
            new Pairs("S1-turns", Store.REDIS),
            new Uncontended("S2", Store.REDIS, 64),
            new Contended("S3", Store.REDIS),
            new SeveralJvms("S4", Store.REDIS),
            new HandOffLatency("S4L"),
            new HeldLeases("S5-10k", 10_000),
            new Waiting("S6-128", 128),
            AgainstRedisson.newNames(1),
            AgainstRedisson.newNames(64),
            new AnnotatedCalls("calls-annotated-1", AnnotatedCalls.Kind.BLOCKING, 1),
            new AnnotatedCalls("calls-mono-1", AnnotatedCalls.Kind.MONO, 1),
            new AnnotatedCalls("calls-mono-64", AnnotatedCalls.Kind.MONO, 64),
            new AnnotatedCalls("calls-mono-cold", AnnotatedCalls.Kind.COLD, 1),
            AgainstRedisson.group(2),
            AgainstRedisson.group(20),
            AgainstRedisson.readers(),
            AgainstRedisson.permits(),
            new Uncontended("ZK-S1", Store.ZOOKEEPER, 1),
            new Contended("ZK-S3", Store.ZOOKEEPER),
            new Uncontended("etcd-S1", Store.ETCD, 1),
            new Contended("etcd-S3", Store.ETCD),
            new Pairs("PG-S1", Store.POSTGRESQL),
            new Contended("PG-S3", Store.POSTGRESQL),
            new SeveralJvms("PG-S4", Store.POSTGRESQL),
            new DatabaseRows("PG-rows"),
            new Pairs("mongodb-S1", Store.MONGODB),
            new Contended("mongodb-S3", Store.MONGODB),
            new SeveralJvms("mongodb-S4", Store.MONGODB),
            new Busy(Store.REDIS, "redisson"),
            new Busy(Store.ZOOKEEPER, "curator"),
            new Busy(Store.ETCD, "jetcd"),
            new Busy(Store.POSTGRESQL, "shedlock-postgresql"),
            new Busy(Store.MARIADB, "shedlock-mariadb"),
            new Busy(Store.MYSQL, "shedlock-mysql"),
            new Busy(Store.MONGODB, "shedlock-mongodb"),
            new Busy("plain-1", Store.POSTGRESQL, "ours-plain-sql", "shedlock-postgresql", 1),
            new Busy("plain-64", Store.POSTGRESQL, "ours-plain-sql", "shedlock-postgresql", 64),
            new Busy("plain-64-10", Store.POSTGRESQL, "ours-plain-sql-10", "shedlock-postgresql", 64),
            new Busy("plain-64-20", Store.POSTGRESQL, "ours-plain-sql-20", "shedlock-postgresql", 64),
            new PlainRenewals("plain-held"),
            new Fenced("fence-h2", Database.H2),
            new Fenced("fence-postgresql", Database.POSTGRESQL),
            new InProcess("jmh"));

    private Scenarios() {}

    /** Returns the scenarios in report order. */
    public static List<Scenario> all() {
        return ALL;
    }
}
