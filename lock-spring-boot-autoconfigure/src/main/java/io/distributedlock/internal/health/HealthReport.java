package io.distributedlock.internal.health;

import io.distributedlock.election.LeaderElection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of a health check.
 *
 * @param status the code of a Spring Boot {@code Status}
 * @param details the details, in display order
 */
public record HealthReport(String status, Map<String, Object> details) {

    static final String UP = "UP";
    static final String DOWN = "DOWN";
    static final String UNKNOWN = "UNKNOWN";

    /** Returns the report for {@code lock.enabled=false}. */
    public static HealthReport switchedOff() {
        return new HealthReport(UNKNOWN, Map.of("reason", "lock.enabled=false: locks do not exclude other instances"));
    }

    /** Always UP: an instance that does not lead is as healthy as one that does. */
    public static HealthReport of(LeaderElection election) {
        Map<String, Object> roles = new TreeMap<>();
        election.roles().forEach(role -> roles.put(role, election.isLeader(role) ? "leader" : "candidate"));
        return new HealthReport(UP, roles);
    }
}
