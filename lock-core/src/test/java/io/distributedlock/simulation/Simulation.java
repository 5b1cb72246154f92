package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.SECONDS;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * One run: 20 s with faults, then calls that must all be served, sometimes {@link OutageTrials}, then a check that
 * nothing is left behind.
 */
final class Simulation {

    /**
     * Longer than all callers need together, even after the longest leases and lock-delays of crashed instances.
     * Hundreds of crashed candidates can block an election until their claims expire, 10 minutes after the last fault.
     */
    private static final long LONGEST_RECOVERY = Faults.HEALED + 660 * SECONDS;

    /** More than a lease and a lock-delay, on a clock that was set back. */
    private static final long EXPIRY = 90 * SECONDS;

    final Scheduler scheduler = new Scheduler();
    final History history = new History(scheduler);
    final Notes notes = new Notes(history);
    final Leaders leaders = new Leaders(this);
    final Positions positions = new Positions(this);
    final ShortPauses shortPauses = new ShortPauses(this);
    final List<Instance> instances = new ArrayList<>();
    final Dice dice;
    final Scenario scenario;
    final Faults faults;
    final Store store;
    final Safety safety;
    final Fairness fairness;
    private int started;
    private int calls;

    private Simulation(long seed, Function<Dice, Scenario> scenarios, Function<Simulation, Store> stores) {
        dice = new Dice(seed);
        scenario = scenarios.apply(dice);
        faults = new Faults(this);
        store = stores.apply(this);
        safety = new Safety(this);
        fairness = new Fairness(this);
    }

    /** Runs a seed on the model of a database. */
    static Simulation run(long seed) {
        return run(seed, Scenario::of, RecordStore::new);
    }

    static Simulation run(long seed, Function<Dice, Scenario> scenarios, Function<Simulation, Store> stores) {
        Simulation simulation = new Simulation(seed, scenarios, stores);
        simulation.start();
        simulation.serveAllCallers();
        simulation.checkLeader();
        if (simulation.dice.oneIn(3)) {
            new OutageTrials(simulation).run();
        }
        simulation.store.runTrials();
        simulation.checkNothingIsLeft();
        return simulation;
    }

    private void start() {
        for (int i = 0; i < scenario.instances(); i++) {
            startInstance();
        }
        scheduler.afterEachEvent(() -> {
            safety.checkDeadlines();
            shortPauses.check();
            instances.forEach(Instance::checkCpuShortage);
        });
        scheduler.after(SECONDS, faults::strikeAtRandom);
        if (store.hasQueue()) {
            scheduler.after(Faults.HEALED, fairness::checkWaitersHaveClaims);
        }
    }

    private void startInstance() {
        Instance instance = new Instance("instance-" + ++started, this);
        instances.add(instance);
        instance.start();
    }

    /** Kills the instance on this host, and starts another one. */
    void restart(Host host) {
        host.crash();
        instances.removeIf(instance -> instance.host == host);
        startInstance();
    }

    /** Counts a call during the faults, and returns whether the scenario allows it. */
    boolean admitsCall() {
        return ++calls <= scenario.calls();
    }

    private void serveAllCallers() {
        while (!scheduler.isStopped() && !instances.stream().allMatch(Instance::callersAreDone)) {
            scheduler.runFor(SECONDS);
            if (scheduler.now() > LONGEST_RECOVERY) {
                history.violation("", "a caller still waits, long after the last fault");
            }
        }
    }

    private void checkLeader() {
        if (!scenario.has(Scenario.Workload.ELECTION)) {
            return;
        }
        while (!scheduler.isStopped() && instances.stream().noneMatch(instance -> instance.candidate.isLeader())) {
            scheduler.runFor(SECONDS);
            if (scheduler.now() > LONGEST_RECOVERY) {
                history.violation("leader:role", "no instance leads, long after the last fault");
            }
        }
        instances.forEach(Instance::leaveElection);
    }

    private void checkNothingIsLeft() {
        scheduler.runFor(EXPIRY);
        for (Instance instance : instances) {
            if (!instance.isIdle()) {
                history.violation("", "%s has a queue, a lease or a claim left", instance.host);
            }
            if (instance.engine.waitingCalls() != 0) {
                history.violation(
                        "", "%s still counts %d waiting calls", instance.host, instance.engine.waitingCalls());
            }
        }
        for (Store.Claim claim : store.allClaims()) {
            boolean mayBeFromReplica = claim.waits() && safety.isExcused(claim.holder());
            if (claim.keptUntil() > scheduler.now() && !claim.host().hasCrashed() && !mayBeFromReplica) {
                history.violation("", "the store still has the claim %s", claim);
            }
        }
    }
}
