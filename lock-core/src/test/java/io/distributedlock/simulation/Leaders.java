package io.distributedlock.simulation;

/** Checks that {@code isLeader()} is never true on two instances. */
final class Leaders {

    private final Simulation simulation;

    Leaders(Simulation simulation) {
        this.simulation = simulation;
    }

    /**
     * Asks all other instances, because an overlap can only begin with an election. A paused instance is asked as soon
     * as it resumes, before any callback has told it of a loss.
     */
    void elected(Hold leader) {
        for (Instance other : simulation.instances) {
            if (other != leader.instance) {
                other.host.after(0, () -> check(other, leader));
            }
        }
    }

    private void check(Instance other, Hold leader) {
        if (leader.nanosValid() > 0
                && !simulation.safety.isExcused(leader.holder)
                && !hasExcusedLease(other, leader.lock())
                && other.candidate.isLeader()) {
            simulation.history.violation(leader.lock(), "isLeader() is true on %s while %s leads", other.host, leader);
        }
    }

    private boolean hasExcusedLease(Instance instance, String lock) {
        return instance.engine.engine().held().stream()
                .anyMatch(lease -> lease.name().equals(lock) && simulation.safety.isExcused(lease.holder()));
    }
}
