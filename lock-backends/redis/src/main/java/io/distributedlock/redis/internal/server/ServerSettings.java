package io.distributedlock.redis.internal.server;

import io.distributedlock.spi.support.Alarms;

/**
 * The settings shared by all servers of a backend.
 *
 * @param minReplicaAcks how many replicas must have a grant
 */
public record ServerSettings(LockKeys keys, int minReplicaAcks, Alarms alarms) {}
