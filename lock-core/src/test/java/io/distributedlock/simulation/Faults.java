package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

/** Injects faults at random times, and at the moments when a lock changes hands, is renewed or reaches a deadline. */
final class Faults {

    /** No fault starts at or after this time. */
    static final long END = 20 * SECONDS;

    /** The time by which the last pause, partition and message delay have ended. */
    static final long HEALED = END + 12 * SECONDS;

    enum Kind {
        PAUSE,
        SUSPEND,
        CPU_SHORTAGE,
        PARTITION,
        SLOW_REPLY_THEN_PARTITION,
        CRASH,
        HOST_CLOCK_FORWARD,
        HOST_CLOCK_BACK,
        STORE_CLOCK_FORWARD,
        STORE_CLOCK_BACK,
        STORE_RESTART,
        CLEANUP
    }

    private final Simulation simulation;
    private final Dice dice;
    private long storeClockStepsLeft;

    Faults(Simulation simulation) {
        this.simulation = simulation;
        this.dice = simulation.dice;
        this.storeClockStepsLeft = simulation.scenario.faults().contains(Kind.STORE_CLOCK_BACK) ? 30 * SECONDS : 0;
    }

    boolean areOn() {
        return simulation.scheduler.now() < END;
    }

    /** Returns how far the store's clock may still be set back. */
    long storeClockStepsLeft() {
        return storeClockStepsLeft;
    }

    void strikeAtRandom() {
        if (areOn()) {
            strike(dice.oneOf(simulation.instances).host);
            simulation.scheduler.after(dice.nextLong(5 * SECONDS), this::strikeAtRandom);
        }
    }

    /** Sometimes injects a fault, either now, before the host has the reply, or shortly afterwards. */
    void aimAt(Host host) {
        if (areOn() && dice.oneIn(simulation.scenario.aimOneIn())) {
            if (dice.nextBoolean()) {
                strike(host);
            } else {
                simulation.scheduler.after(dice.nextLong(2 * MILLIS), () -> strike(host));
            }
        }
    }

    /** Sometimes injects a fault just before a lease or a wait time expires. */
    void aimAtDeadline(Host host, long nanosLeft) {
        simulation.scheduler.after(nanosLeft - dice.nextLong(3 * MILLIS), () -> aimAt(host));
    }

    /** Injects this fault now, if the scenario has it. */
    void strikeIfAllowed(Host host, Kind kind, long nanos) {
        if (areOn() && simulation.scenario.faults().contains(kind)) {
            strike(host, kind, nanos);
        }
    }

    private void strike(Host host) {
        if (areOn() && !host.hasCrashed() && !simulation.scenario.faults().isEmpty()) {
            Kind kind = dice.oneOf(simulation.scenario.faults());
            strike(host, kind, dice.nextLong(dice.oneOf(50 * MILLIS, 1_500 * MILLIS, 5 * SECONDS)));
        }
    }

    private void strike(Host host, Kind kind, long nanos) {
        simulation.history.add("", "FAULT %s at %s, %d ms", kind, host, nanos / MILLIS);
        switch (kind) {
            case PAUSE -> host.pause(nanos);
            case SUSPEND -> {
                if (host.suspends) {
                    host.suspend(nanos);
                }
            }
            case CPU_SHORTAGE -> host.starve(nanos);
            case PARTITION -> host.link.partition(nanos);
            case SLOW_REPLY_THEN_PARTITION -> host.link.delayThenPartition(nanos);
            case CRASH -> simulation.restart(host);
            case HOST_CLOCK_FORWARD -> host.stepWallClock(nanos);
            case HOST_CLOCK_BACK -> host.stepWallClock(host.suspends ? 0 : -nanos);
            case STORE_CLOCK_FORWARD -> {
                simulation.safety.excuseCurrentClaims();
                simulation.store.stepClock(nanos);
            }
            case STORE_CLOCK_BACK -> {
                long step = Math.min(2 * nanos, storeClockStepsLeft);
                storeClockStepsLeft -= step;
                simulation.store.stepClock(-step);
            }
            case STORE_RESTART -> simulation.store.restart(nanos);
            case CLEANUP -> simulation.store.cleanUp(host);
        }
    }
}
