package io.distributedlock.internal.job.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One seed: a job runs on several instances under faults. Then the faults end, and the instances must catch up. */
final class Simulation {

    private static final int PERIODS_WITH_FAULTS = 8;
    private static final Duration CATCH_UP_TIME = Duration.ofMinutes(15);

    /**
     * What the job does for one due time.
     *
     * @param fails whether it throws at the last page
     * @param isFatal whether it kills its instance
     */
    record Work(Duration pageTime, boolean fails, boolean isFatal) {}

    final World world;
    final Scenario scenario;
    final Ledger ledger;
    final Store store;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<Instant, Work> work = new HashMap<>();
    private final Instant faultsEnd;

    /** One in this many steps of a run is hit by a fault. */
    private final int aim;

    private Simulation(long seed, boolean takesOver) {
        world = new World(seed);
        scenario = Scenario.random(world, takesOver);
        ledger = new Ledger(world, scenario);
        store = new Store(world, ledger, scenario.latencyMillis());
        faultsEnd = World.START.plus(scenario.period().multipliedBy(PERIODS_WITH_FAULTS));
        aim = world.oneOf(4, 10, 40);
    }

    static World run(long seed, boolean takesOver) {
        Simulation simulation = new Simulation(seed, takesOver);
        try {
            simulation.run();
        } finally {
            simulation.world.turns.end();
        }
        return simulation.world;
    }

    private void run() {
        world.log(scenario.toString());
        Duration duration = Duration.between(World.START, faultsEnd);
        for (int i = 0; i < scenario.instances(); i++) {
            startInstance(world.millis(0, 20_000));
        }
        for (int i = world.random.nextInt(4); i > 0; i--) {
            world.after(world.millis(20_000, duration.toMillis()), () -> {
                List<Instance> up = up();
                if (!up.isEmpty()) {
                    injectFault(up.get(world.random.nextInt(up.size())));
                }
            });
        }
        world.advance(duration);
        while (world.violations.isEmpty() && !ledger.outstanding(faultsEnd).isEmpty()) {
            world.advance(Duration.ofSeconds(10));
            if (world.now().isAfter(faultsEnd.plus(CATCH_UP_TIME))) {
                ledger.outstanding(faultsEnd).forEach(open -> world.violation("%s", open));
            }
        }
    }

    private boolean hasFaults() {
        return world.now().isBefore(faultsEnd);
    }

    private List<Instance> up() {
        return instances.stream().filter(Instance::isUp).toList();
    }

    private void startInstance(Duration delay) {
        world.after(delay, () -> {
            Instance instance = new Instance("instance-" + instances.size(), this);
            instances.add(instance);
            instance.start();
        });
    }

    Work workFor(Instant due) {
        if (!hasFaults()) {
            return new Work(world.millis(1, 300), false, false);
        }
        return work.computeIfAbsent(due, _ -> {
            long longest = world.oneIn(12) ? scenario.period().toMillis() : world.oneOf(10, 500, 3000);
            return new Work(world.millis(1, longest), world.oneIn(10), world.oneIn(30));
        });
    }

    /** Faults matter most within a few requests of a firing, a takeover, a checkpoint or the end of a run. */
    void aimAt(Instance instance) {
        if (world.oneIn(aim)) {
            world.after(
                    world.millis(0, world.oneOf(1L, 4L, 8L) * scenario.latencyMillis()), () -> injectFault(instance));
        }
    }

    private void injectFault(Instance instance) {
        if (!hasFaults() || instance.node.isDead()) {
            return;
        }
        Duration time = world.millis(1, world.oneOf(1500, 6000, 25_000, 70_000));
        Store.Outage outage = world.oneOf(Store.Outage.values());
        switch (world.random.nextInt(12)) {
            case 0, 1 -> crash(instance);
            case 2 -> replace(instance);
            case 3 -> rollingUpdate();
            case 4, 5 -> disturb(instance, "pauses", time, () -> instance.node.pause(time));
            case 6 -> {
                Duration skew = scenario.skew(world);
                disturb(instance, "sets its skew to " + skew, Duration.ZERO, () -> instance.node.setSkew(skew));
            }
            case 7 -> up().forEach(each -> cut(each, outage, time));
            default -> cut(instance, outage, time);
        }
    }

    private void cut(Instance instance, Store.Outage outage, Duration time) {
        disturb(instance, "is cut off, " + outage, time, () -> instance.connection.cut(outage, time));
    }

    private void disturb(Instance instance, String what, Duration time, Runnable fault) {
        world.log(instance + " " + what + " for " + time);
        instance.disturb(time);
        fault.run();
    }

    void crash(Instance instance) {
        world.log(instance + " crashes");
        exit(instance, Duration.ofSeconds(world.oneOf(1, 10, 90)));
    }

    private void rollingUpdate() {
        Duration delay = Duration.ZERO;
        for (Instance old : up()) {
            world.after(delay, () -> replace(old));
            delay = delay.plus(world.millis(0, 8000));
        }
    }

    private void replace(Instance instance) {
        if (instance.isUp()) {
            world.log(instance + " shuts down");
            instance.stop(() -> exit(instance, Duration.ofSeconds(3)));
        }
    }

    private void exit(Instance instance, Duration maxRestartTime) {
        if (!instance.node.isDead()) {
            instance.node.crash();
            startInstance(world.millis(0, maxRestartTime.toMillis()));
        }
    }
}
