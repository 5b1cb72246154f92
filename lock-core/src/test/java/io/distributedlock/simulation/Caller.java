package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockMode;
import io.distributedlock.LockRequest;
import io.distributedlock.simulation.Scenario.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One thread of an instance, which acquires locks, works, releases them and pauses. Its last calls start after the
 * faults have ended, and must succeed.
 */
final class Caller {

    private static final int CALLS_AFTER_THE_FAULTS = 2;

    private final Instance instance;
    private final Simulation simulation;
    private final Scenario scenario;
    private final Dice dice;
    private int lastCallsLeft;
    private boolean done;

    Caller(Instance instance, Simulation simulation) {
        this.instance = instance;
        this.simulation = simulation;
        this.scenario = simulation.scenario;
        this.dice = simulation.dice;
        this.lastCallsLeft = scenario.isShort() ? 1 : CALLS_AFTER_THE_FAULTS;
    }

    boolean isDone() {
        return done;
    }

    void thinkAndCall() {
        long untilHealed = simulation.faults.areOn() ? 0 : Math.max(0, Faults.HEALED - simulation.scheduler.now());
        instance.host.after(untilHealed + dice.nextLong(scenario.thinkNanos()), this::call);
    }

    private void call() {
        boolean mustBeServed = simulation.scheduler.now() >= Faults.HEALED;
        if (mustBeServed && lastCallsLeft-- == 0) {
            done = true;
            return;
        }
        if (!mustBeServed && !simulation.admitsCall()) {
            instance.host.after(Faults.HEALED - simulation.scheduler.now(), this::thinkAndCall);
            return;
        }
        Duration waitTime =
                mustBeServed ? Duration.ofHours(1) : Duration.ofMillis(dice.oneIn(5) ? 0 : dice.nextInt(6_000));
        int name = dice.nextInt(scenario.names());
        List<LockRequest> requests =
                sometimes(Workload.SEVERAL_NAMES) ? group(name, waitTime) : List.of(request(name, waitTime));
        CompletableFuture<List<Lease>> leases = acquire(requests);
        leases.whenComplete((granted, failure) -> {
            if (failure == null) {
                work(granted, requests);
            } else if (mustBeServed) {
                simulation.history.violation(
                        "lock-" + name, "%s was not served after the faults: %s", instance.host, failure);
            } else {
                instance.host.after(20 * MILLIS, this::thinkAndCall);
            }
        });
        if (!mustBeServed) {
            simulation.faults.aimAtDeadline(instance.host, waitTime.toNanos());
            if (sometimes(Workload.CANCELLATION)) {
                instance.host.after(dice.nextLong(dice.oneOf(2 * MILLIS, 2 * SECONDS)), () -> leases.cancel(false));
            }
        }
    }

    /** Lists the names in descending order, which the engine has to sort. Five names can need rounds of every kind. */
    private List<LockRequest> group(int firstName, Duration waitTime) {
        List<LockRequest> requests = new ArrayList<>();
        for (int name = firstName + (int) dice.oneOf(2, 2, 3, 5) - 1; name >= firstName; name--) {
            requests.add(request(name, waitTime));
        }
        return requests;
    }

    private LockRequest request(int name, Duration waitTime) {
        LockRequest request = LockRequest.of("lock-" + name)
                .template("lock")
                .waitTime(waitTime)
                .leaseTime(Duration.ofMillis(dice.oneOf(500, 3_000, 15_000, 45_000)));
        if (mayHoldLong() && sometimes(Workload.MIN_HOLD_TIME)) {
            request = request.minHoldTime(Duration.ofMillis(dice.oneOf(300, 6_000)));
        } else if (sometimes(Workload.MAX_HOLD_TIME)) {
            request = request.maxHoldTime(Duration.ofSeconds(1));
        }
        if (scenario.hasCrowd() && !dice.oneIn(5)) {
            LockRequest alike = request.leaseTime(Duration.ofSeconds(3));
            return scenario.crowdPermits() == 0 ? alike.shared() : alike.permits(scenario.crowdPermits());
        }
        if (sometimes(Workload.SHARED)) {
            return request.shared();
        }
        return sometimes(Workload.PERMITS) ? request.permits(dice.nextInt(1, 4)) : request;
    }

    private CompletableFuture<List<Lease>> acquire(List<LockRequest> requests) {
        if (requests.size() > 1) {
            return instance.engine.engine().startCall(requests).granted().thenApply(LeaseGroup::leases);
        }
        LockRequest request = requests.get(0);
        CompletableFuture<Lease> lease = instance.engine.engine().acquireAsync(request);
        if (request.mode() == LockMode.EXCLUSIVE) {
            simulation.fairness.called(instance.host, request.name(), lease);
        }
        return lease.thenApply(List::of);
    }

    private void work(List<Lease> leases, List<LockRequest> requests) {
        List<Hold> holds = leases.stream()
                .map(lease -> new Hold(instance, lease, requestOf(lease, requests)))
                .toList();
        checkAllAreHeld(holds, requests);
        holds.forEach(simulation.safety::granted);
        List<Hold> withNotes = holds.stream()
                .filter(hold -> hold.isExclusive() && scenario.has(Workload.NOTES))
                .toList();
        withNotes.forEach(hold -> simulation.notes.read(instance.backend, hold));
        boolean isLong = mayHoldLong() && dice.oneIn(scenario.longHoldOneIn());
        instance.host.after(dice.nextLong(isLong ? 6 * SECONDS : 5 * MILLIS), () -> {
            withNotes.forEach(hold -> simulation.notes.leave(instance.backend, hold));
            for (Hold hold : holds) {
                simulation.safety.checkRemaining(hold);
                simulation.safety.released(hold);
                hold.lease.releaseAsync();
            }
            thinkAndCall();
        });
    }

    private void checkAllAreHeld(List<Hold> holds, List<LockRequest> requests) {
        List<String> wanted = requests.stream().map(LockRequest::name).sorted().toList();
        if (!holds.stream().map(Hold::lock).toList().equals(wanted)) {
            simulation.history.violation("", "a call for %s got %s", wanted, holds);
        }
        for (Hold hold : holds) {
            if (hold.nanosValid() == 0) {
                simulation.history.violation(hold.lock(), "%s was lost before its call got it", hold);
            }
        }
    }

    private static LockRequest requestOf(Lease lease, List<LockRequest> requests) {
        return requests.stream()
                .filter(request -> request.name().equals(lease.name()))
                .findFirst()
                .orElseThrow();
    }

    private boolean mayHoldLong() {
        return !scenario.isShort() || simulation.faults.areOn();
    }

    private boolean sometimes(Workload workload) {
        return scenario.has(workload) && dice.oneIn(3);
    }
}
