package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.CallOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Lets Redis lose its data at the end of a run, when no other fault can excuse anything. Every holder must keep its
 * lock, and no call may fail because of the pause that follows.
 */
final class ReclaimTrial {

    private static final CallOptions RUN = CallOptions.ORDINARY.skippingOutage(true);

    private final Simulation simulation;
    private final RedisStore store;
    private final Dice dice;
    private final List<Instance> instances;

    ReclaimTrial(Simulation simulation, RedisStore store) {
        this.simulation = simulation;
        this.store = store;
        this.dice = simulation.dice;
        this.instances = simulation.instances;
    }

    void run() {
        pass(15 * SECONDS);
        LockRequest exclusive = request("exclusive");
        LockRequest read = request("read").shared();
        LockRequest permit = request("permits").permits(instances.size());

        // A replica that stalls now has an earlier holder, and lists the next one as waiting.
        CompletableFuture<Lease> earlier = acquire(1, exclusive);
        List<CompletableFuture<Lease>> held = new ArrayList<>(List.of(acquire(0, exclusive)));
        boolean isFailover = dice.nextBoolean();
        if (isFailover) {
            store.stallReplica();
        }
        earlier.thenAccept(Lease::releaseAsync);
        for (int i = 0; i < instances.size(); i++) {
            held.add(acquire(i, read));
            held.add(acquire(i, permit));
        }
        CompletableFuture<Lease> rival = acquire(1, exclusive);
        pass(dice.nextLong(6 * SECONDS));

        long down = dice.nextLong(dice.oneOf(100 * MILLIS, 2 * SECONDS));
        simulation.history.add("", "FAULT %s, %d ms", isFailover ? "failover" : "restart", down / MILLIS);
        store.loseData(down, isFailover, true);
        pass(down + dice.nextLong(2 * SECONDS));
        List<CompletableFuture<?>> free = List.of(callFree("first"), callFree("second"));
        CompletableFuture<Lease> writer = acquire(0, request("read").waitTime(Duration.ZERO));
        CompletableFuture<Lease> surplus = acquire(1, permit.waitTime(Duration.ZERO));
        pass(50 * SECONDS);

        held.forEach(call -> check(isGranted(call) && call.join().isHeld(), "a holder lost its lock", call));
        Stream.of(rival, writer, surplus).forEach(call -> check(!isGranted(call), "a held lock was granted", call));
        free.forEach(call -> check(isGranted(call), "a free lock was not granted", call));
        held.forEach(call -> call.thenAccept(Lease::releaseAsync));
        pass(SECONDS);
        check(isGranted(rival), "a waiter did not get a released lock", rival);
        rival.thenAccept(Lease::releaseAsync);
    }

    private static LockRequest request(String name) {
        return LockRequest.of(name)
                .template("trial")
                .leaseTime(Duration.ofSeconds(45))
                .waitTime(Duration.ofMinutes(5));
    }

    private CompletableFuture<Lease> acquire(int instance, LockRequest request) {
        CompletableFuture<Lease> call = instances.get(instance).engine.engine().acquireAsync(request);
        pass(100 * MILLIS);
        return call;
    }

    /** A call that may run without its locks, and whose wait time is shorter than the pause. */
    private CompletableFuture<?> callFree(String name) {
        Duration waitTime = Duration.ofMillis(dice.oneOf(0, 300));
        List<LockRequest> requests = Stream.of("a", "b", "c")
                .limit(dice.oneOf(1, 3))
                .map(each -> request(name + "-" + each).waitTime(waitTime))
                .toList();
        Instance caller = dice.oneOf(instances);
        return RUN.applyTo(() -> caller.engine.engine().startCall(requests).granted())
                .thenApply(LeaseGroup::leases)
                .thenAccept(leases -> leases.forEach(Lease::releaseAsync));
    }

    private static boolean isGranted(CompletableFuture<?> call) {
        return call.isDone() && !call.isCompletedExceptionally();
    }

    private void check(boolean isRight, String violation, CompletableFuture<?> call) {
        if (!isRight) {
            Object outcome = call.handle((lease, failure) -> failure == null ? (Object) lease : failure)
                    .getNow("no result");
            simulation.history.violation("", "after Redis lost its data, %s: %s", violation, outcome);
        }
    }

    private void pass(long nanos) {
        simulation.scheduler.runFor(nanos);
    }
}
