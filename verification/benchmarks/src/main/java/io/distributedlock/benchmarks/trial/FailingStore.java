package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.testserver.TcpProxy;
import java.util.List;

/** A store that a trial starts and injects faults into. */
interface FailingStore extends AutoCloseable {

    /**
     * Starts a store.
     *
     * @param replicated whether another server can take over
     */
    static FailingStore start(Store store, boolean replicated) throws Exception {
        return switch (store) {
            case REDIS -> new FailingRedis(replicated);
            case ZOOKEEPER -> replicated ? new ZooKeeperEnsemble() : new FailingZooKeeper();
            case ETCD -> new FailingEtcd(replicated ? 3 : 1);
            case POSTGRESQL -> new FailingPostgres();
            case MARIADB, MYSQL, MONGODB -> throw new IllegalArgumentException("There are no trials on " + store);
        };
    }

    /** Returns the server's port. */
    int port();

    /** Returns the address for clients. Clusters are reached directly, not through the proxy. */
    default String address(TcpProxy link) {
        return link.address();
    }

    /** Simulates a crash of the server. */
    void kill() throws Exception;

    /** Restarts the server with its persisted data. */
    void start() throws Exception;

    /** Adds replication lag from now on, if the store supports that. */
    default void delayReplicas() {}

    /** The leader crashes, and another server takes over. */
    default void failOver(List<TcpProxy> links) throws Exception {
        throw new IllegalStateException("This store has no server to fail over to");
    }
}
