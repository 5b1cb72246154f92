package io.distributedlock.election;

/**
 * This instance is no longer the leader. Follows each {@link LeadershipGrantedEvent}.
 *
 * @param role the role that it led
 * @param fencingToken the token of the leadership that has ended
 */
public record LeadershipRevokedEvent(String role, long fencingToken) {}
