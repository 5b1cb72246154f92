package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that, once work has started, a pause shorter than a third of the lease time never loses a lock on a healthy
 * store. After the other faults have ended, it pauses some holders, and requires of all that they could survive such a
 * pause at any moment.
 */
final class ShortPauses {

    private record Pause(long from, long until) {}

    private final Simulation simulation;
    private final List<Hold> holds = new ArrayList<>();
    private final List<Pause> pauses = new ArrayList<>();

    ShortPauses(Simulation simulation) {
        this.simulation = simulation;
    }

    void workStarted(Hold hold) {
        if (now() < Faults.HEALED || hold.request.maxHoldTime() != null) {
            return;
        }
        holds.add(hold);
        if (!hold.instance.host.isPaused() && simulation.dice.oneIn(simulation.scenario.aimOneIn())) {
            pause(hold.instance.host, simulation.dice.nextLong(leaseOf(hold) / 3));
        }
    }

    /** Pauses a host after the other faults have ended. */
    void pause(Host host, long nanos) {
        simulation.history.add("", "FAULT short pause at %s, %d ms", host, nanos / MILLIS);
        host.pause(nanos);
        pauses.add(new Pause(now(), now() + nanos));
    }

    void check() {
        holds.removeIf(hold -> !hold.working);
        for (Hold hold : holds) {
            long lease = leaseOf(hold);
            long paused = nanosPausedSince(now() - 2 * lease);
            if (hold.nanosValid() + paused < lease / 3) {
                simulation.history.violation(
                        hold.lock(),
                        "%s has %d ms left of a lease time of %d ms, after pauses of %d ms",
                        hold,
                        hold.nanosValid() / MILLIS,
                        lease / MILLIS,
                        paused / MILLIS);
            }
        }
        // A pause that is short for one lease can be too long for another of the same host.
        holds.removeIf(hold -> hold.nanosValid() == 0);
    }

    /**
     * Counts the pauses of all hosts, because a paused host delays the blocking calls of others: see {@link Host#park}.
     */
    long nanosPausedSince(long since) {
        return pauses.stream()
                .filter(pause -> pause.until() > since)
                .mapToLong(pause -> Math.min(pause.until(), now()) - pause.from())
                .sum();
    }

    private long leaseOf(Hold hold) {
        return simulation.store.grantedNanos(hold.leaseNanos());
    }

    private long now() {
        return simulation.scheduler.now();
    }
}
