package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.election.SimulatedCandidate;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.engine.LockEngineBuilder;
import io.distributedlock.engine.SimulatedEngine;
import io.distributedlock.spi.queue.AskingBackend;
import io.distributedlock.spi.queue.SimulatedBackends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One process of the application: an engine with its backend, its callers, and its candidate for leadership. */
final class Instance {

    final Host host;
    final AskingBackend backend;
    final SimulatedEngine engine;
    final SimulatedCandidate candidate;
    final Duration leaseTime;
    private final Simulation simulation;
    private final Overload overload;
    private final List<Caller> callers = new ArrayList<>();
    private final Leadership leadership = new Leadership();

    private boolean hasPaused;

    Instance(String name, Simulation simulation) {
        Dice dice = simulation.dice;
        this.simulation = simulation;
        this.host = new Host(name, simulation);
        this.backend = simulation.store.connect(host);
        backend.onPossibleLoss(_ -> hasPaused = true);
        this.overload = new Overload(new WithoutHealthCheck(backend), host, simulation);
        this.leaseTime = Duration.ofSeconds(dice.oneOf(3, 15));
        LockEngineBuilder settings = LockEngine.builder(simulation.positions.observe(overload))
                .instance(name)
                .leaseTime(leaseTime)
                .lockDelay(simulation.scenario.lockDelay())
                .localHandOffs((int) dice.oneOf(0, 2, 64))
                .localHandOffTime(Duration.ofMillis(dice.oneOf(10, 500)));
        this.engine = new SimulatedEngine(overload.configure(settings), host, host, host);
        this.candidate = new SimulatedCandidate(engine.engine(), "role", leadership, host);
    }

    void start() {
        overload.start(engine);
        for (int i = 0; i < simulation.scenario.callersPerInstance(); i++) {
            Caller caller = new Caller(this, simulation);
            callers.add(caller);
            caller.thinkAndCall();
        }
        if (simulation.scenario.has(Scenario.Workload.ELECTION)) {
            candidate.start();
        }
    }

    void checkCpuShortage() {
        if (host.cpuShortage().isPresent() && engine.hasConfirmedAnOutageSince(host.shortageBegan())) {
            simulation.history.violation("", "%s has confirmed an outage while it is short of CPU time", host);
        }
    }

    /** Whether its backend holds back claims after a restart or failover of the store. */
    boolean pausesClaimsOf(String lock) {
        return hasPaused && backend.isQueued(lock);
    }

    void leaveElection() {
        if (leadership.hold != null) {
            leadership.hold.working = false;
        }
        candidate.leave();
    }

    boolean callersAreDone() {
        return callers.stream().allMatch(Caller::isDone);
    }

    boolean isIdle() {
        return engine.isIdle() && !SimulatedBackends.remembersAClaim(backend);
    }

    /** Records leadership as an ordinary hold, so two leaders are detected as two holders. */
    private final class Leadership implements LeaderElection.Listener {

        private Hold hold;

        @Override
        public void granted(String role, Lease lease) {
            hold = new Hold(Instance.this, lease, LockRequest.of(lease.name()));
            simulation.safety.granted(hold);
            simulation.leaders.elected(hold);
            Hold granted = hold;
            if (simulation.faults.areOn()) {
                host.after(simulation.dice.nextLong(8 * SECONDS), () -> stepDown(granted));
            }
        }

        private void stepDown(Hold granted) {
            if (granted.working) {
                simulation.safety.released(granted);
                candidate.stepDown();
            }
        }

        @Override
        public void revoked(String role, Lease lease) {
            hold.working = false;
        }
    }
}
