package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of one run. Each run has only some workloads and some faults: with all of them at once, one would hide what another
 * brings out.
 *
 * @param grantsByMessage whether the store is a {@link MessageStore}
 * @param notifies whether a {@link RecordStore} notifies waiters, as PostgreSQL does, or they only poll
 * @param thinkNanos how long a caller pauses between two calls at most
 * @param longHoldOneIn how rarely a caller holds its lock for seconds
 * @param networkFaultOneIn how rarely a message is lost, and how rarely it is slow
 * @param aimOneIn how rarely a fault is aimed at a grant, renewal, release or deadline
 * @param crowdPermits with twice the callers, who mostly ask for this many permits alike; 0 = read locks; -1 = no such crowd
 */
record Scenario(
        boolean grantsByMessage,
        boolean notifies,
        int instances,
        int callers,
        int names,
        long thinkNanos,
        int longHoldOneIn,
        Duration lockDelay,
        List<Workload> workloads,
        List<Faults.Kind> faults,
        int networkFaultOneIn,
        int aimOneIn,
        int crowdPermits) {

    /** What callers do besides taking single exclusive locks. */
    enum Workload {
        SHARED,
        PERMITS,
        SEVERAL_NAMES,
        MIN_HOLD_TIME,
        MAX_HOLD_TIME,
        CANCELLATION,
        NOTES,
        ELECTION
    }

    static Scenario of(Dice dice) {
        return new Scenario(
                dice.oneIn(3),
                dice.nextBoolean(),
                dice.nextInt(2, 5),
                dice.nextInt(1, 4),
                dice.nextInt(1, 4),
                dice.oneOf(30 * MILLIS, 500 * MILLIS, 5 * SECONDS),
                (int) dice.oneOf(2, 5, 20),
                Duration.ofMillis(dice.oneOf(0, 0, 700, 4_000)),
                some(Workload.values(), dice),
                some(Faults.Kind.values(), dice),
                (int) dice.oneOf(25, 100, 1_000),
                (int) dice.oneOf(4, 15, 60),
                dice.oneIn(4) ? (int) dice.oneOf(0, 0, 1, 2) : -1);
    }

    private static <T> List<T> some(T[] all, Dice dice) {
        return Stream.of(all).filter(any -> dice.nextInt(5) < 2).toList();
    }

    boolean hasCrowd() {
        return crowdPermits >= 0;
    }

    int callersPerInstance() {
        return hasCrowd() ? 2 * callers : callers;
    }

    boolean has(Workload workload) {
        return workloads.contains(workload);
    }
}
