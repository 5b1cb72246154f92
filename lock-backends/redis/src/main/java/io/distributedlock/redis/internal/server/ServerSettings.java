package io.distributedlock.redis.internal.server;

import io.distributedlock.redis.internal.connection.GracePeriod;
import io.distributedlock.redis.internal.connection.ScriptExecutor;
import io.distributedlock.redis.internal.connection.Timing;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The settings shared by all servers of a backend.
 *
 * @param minReplicaAcks how many replicas must have a grant
 * @param batching whether a script may span locks on a connection that has proved this to be safe
 * @param lossListener see {@code LockBackend#onPossibleLoss}
 * @param hasClaimed whether the application has claimed a lock at any server
 */
public record ServerSettings(
        LockKeys keys,
        int minReplicaAcks,
        boolean batching,
        Timing timing,
        Consumer<Duration> lossListener,
        AtomicBoolean hasClaimed) {

    /** Creates the settings of a new backend. */
    public ServerSettings(
            LockKeys keys, int minReplicaAcks, boolean batching, Timing timing, Consumer<Duration> lossListener) {
        this(keys, minReplicaAcks, batching, timing, lossListener, new AtomicBoolean());
    }

    /** Creates the grace period of one server. */
    public GracePeriod gracePeriod(ScriptExecutor connection, boolean isFirstServer, BooleanSupplier isStillNeeded) {
        return new GracePeriod(
                connection, keys.marker("unused"), timing, isFirstServer, hasClaimed, isStillNeeded, lossListener);
    }
}
