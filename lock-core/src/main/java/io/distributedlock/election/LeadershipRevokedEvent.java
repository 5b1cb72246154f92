package io.distributedlock.election;

/**
 * This instance is no longer the leader. Follows each {@link LeadershipGrantedEvent}. On shutdown and
 * {@link LeaderElection#stepDown}, the next leader starts when the synchronous listeners have returned, or after 10 s.
 *
 * @param role the role that it led
 * @param fencingToken the token of the leadership that has ended
 */
public record LeadershipRevokedEvent(String role, long fencingToken) {}
