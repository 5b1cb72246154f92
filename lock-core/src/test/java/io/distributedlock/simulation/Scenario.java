package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of one run. Each run uses only some workloads and some faults: with all of them at once, one would mask
 * the bugs that another exposes.
 *
 * @param notifies whether a {@link RecordStore} notifies waiters, as PostgreSQL does, or they only poll
 * @param thinkNanos the longest pause of a caller between two calls
 * @param longHoldOneIn one in this many holds may last for seconds
 * @param networkFaultOneIn one in this many messages is lost, and one in this many is delayed
 * @param aimOneIn one in this many grants, renewals, releases and deadlines triggers a fault
 * @param crowdPermits the permit limit that most calls request in a run with twice as many callers (a crowd); 0 = read
 *     locks; -1 = no crowd
 * @param calls how many calls all callers together make before the faults have ended
 */
record Scenario(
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
        int crowdPermits,
        int calls) {

    private static final int UNLIMITED = Integer.MAX_VALUE;

    /** What callers do in addition to acquiring single exclusive locks. */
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
                dice.nextBoolean(),
                dice.nextInt(2, 5),
                dice.nextInt(1, 4),
                dice.nextInt(1, 4),
                dice.oneOf(30 * MILLIS, 500 * MILLIS, 5 * SECONDS),
                (int) dice.oneOf(2, 5, 20),
                Duration.ofMillis(dice.oneOf(0, 0, 700, 4_000)),
                some(Workload.values(), dice),
                without(some(Faults.Kind.values(), dice), Faults.Kind.STORE_RESTART),
                (int) dice.oneOf(25, 100, 1_000),
                (int) dice.oneOf(4, 15, 60),
                dice.oneIn(4) ? (int) dice.oneOf(0, 0, 1, 2) : -1,
                UNLIMITED);
    }

    private static <T> List<T> some(T[] all, Dice dice) {
        return Stream.of(all).filter(_ -> dice.nextInt(5) < 2).toList();
    }

    @SuppressWarnings("ReferenceEquality")
    private static <T> List<T> without(List<T> all, T unwanted) {
        return all.stream().filter(any -> any != unwanted).toList();
    }

    /**
     * Adds restarts of the store without its data. Notes do not survive those, and tokens only if the store's clock is
     * not set back.
     */
    Scenario withRestarts() {
        List<Faults.Kind> kinds = Stream.concat(
                        without(faults, Faults.Kind.STORE_CLOCK_BACK).stream(), Stream.of(Faults.Kind.STORE_RESTART))
                .toList();
        return with(instances, callers, without(workloads, Workload.NOTES), kinds, calls);
    }

    Scenario without(Workload workload) {
        return with(instances, callers, without(workloads, workload), faults, calls);
    }

    Scenario withAtMost(int maxInstances, int maxCallers) {
        return with(Math.min(instances, maxInstances), Math.min(callers, maxCallers), workloads, faults, calls);
    }

    /** Limits the calls during the faults. Afterwards, each caller makes one call, and holds its locks only briefly. */
    Scenario shortenedTo(int maxCalls) {
        return with(instances, callers, workloads, faults, maxCalls);
    }

    boolean isShort() {
        return calls != UNLIMITED;
    }

    private Scenario with(
            int newInstances, int newCallers, List<Workload> newWorkloads, List<Faults.Kind> newFaults, int newCalls) {
        return new Scenario(
                notifies,
                newInstances,
                newCallers,
                names,
                thinkNanos,
                longHoldOneIn,
                lockDelay,
                newWorkloads,
                newFaults,
                networkFaultOneIn,
                aimOneIn,
                crowdPermits,
                newCalls);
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
