package io.distributedlock.election;

/**
 * This instance has become the leader. With Spring, published for each role in {@code lock.election.roles}. A listener
 * must return, because the {@link LeadershipRevokedEvent} waits for it.
 *
 * @param role the role that it leads
 * @param fencingToken the token of this leadership, greater than that of every earlier leader
 */
public record LeadershipGrantedEvent(String role, long fencingToken) {}
