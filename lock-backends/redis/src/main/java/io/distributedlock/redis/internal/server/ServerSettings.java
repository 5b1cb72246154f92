package io.distributedlock.redis.internal.server;

import io.distributedlock.redis.internal.connection.Timing;

/**
 * The settings shared by all servers of a backend.
 *
 * @param minReplicaAcks how many replicas must have a grant
 * @param batching whether a script may span locks on a connection that has proved this to be safe
 */
public record ServerSettings(LockKeys keys, int minReplicaAcks, boolean batching, Timing timing) {}
