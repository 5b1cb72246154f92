package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Lets Redis lose its data at the end of a run, when no other fault can excuse anything. Every holder must keep its
 * lock, and job records and kept locks must return. Only an ordinary call without a wait time may fail in the pause.
 */
final class ReclaimTrial {

    private static final CallOptions RUN = CallOptions.ORDINARY.skippingOutage(true);

    private static final String RECORD = "job\nrun";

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

        LockRequest kept = request("kept").minHoldTime(Duration.ofMinutes(2));
        LockRequest keptPermit = request("kept-permit").permits(2).minHoldTime(Duration.ofMinutes(2));
        LockRequest forced = request("forced").minHoldTime(Duration.ofMinutes(2));
        boolean areReplicated = dice.nextBoolean();
        Runnable lastingWrites = () -> {
            Stream.of(kept, keptPermit, forced).forEach(each -> acquire(0, each).thenAccept(Lease::releaseAsync));
            backend(0).forceRelease("forced");
            record(0, 1, "earlier");
            record(1, 2, "later");
        };
        if (areReplicated) {
            lastingWrites.run();
        }

        // A replica that stalls now has an earlier holder, and lists the next one as waiting.
        CompletableFuture<Lease> earlier = acquire(1, exclusive);
        List<CompletableFuture<Lease>> held = new ArrayList<>(List.of(acquire(0, exclusive)));
        boolean isFailover = dice.nextBoolean();
        if (isFailover) {
            store.stallReplica();
        }
        earlier.thenAccept(Lease::releaseAsync);
        if (!areReplicated) {
            lastingWrites.run();
        }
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
        checkCallWithoutAWaitTime();
        pass(50 * SECONDS);

        held.forEach(call -> check(isGranted(call) && call.join().isHeld(), "a holder lost its lock", call));
        Stream.of(rival, writer, surplus).forEach(call -> check(!isGranted(call), "a held lock was granted", call));
        free.forEach(call -> check(isGranted(call), "a free lock was not granted", call));
        held.forEach(call -> call.thenAccept(Lease::releaseAsync));
        pass(SECONDS);
        check(isGranted(rival), "a waiter did not get a released lock", rival);
        rival.thenAccept(Lease::releaseAsync);

        checkIsFree(kept, false);
        checkIsFree(forced, true);
        checkIsFree(keptPermit, true);
        checkIsFree(keptPermit, false);
        CompletableFuture<String> text =
                backend(0).note(RECORD, 0).thenApply(note -> note.orElseThrow().text());
        pass(SECONDS);
        check(isGranted(text) && text.join().equals("later"), "a job record did not return", text);
        Stream.of(kept, keptPermit, forced).forEach(each -> backend(0).forceRelease(each.name()));
        pass(SECONDS);
    }

    private LockBackend backend(int instance) {
        return instances.get(instance).backend;
    }

    private void record(int instance, long token, String text) {
        backend(instance).announceJobRecord(RECORD, false);
        backend(instance).leaveNote(RECORD, token, text);
        pass(100 * MILLIS);
    }

    private void checkCallWithoutAWaitTime() {
        if (backend(0).isQueued("ordinary")) {
            CompletableFuture<Lease> call = acquire(0, request("ordinary").waitTime(Duration.ZERO));
            check(
                    call.isCompletedExceptionally()
                            && call.exceptionNow() instanceof LockBackendException failure
                            && !failure.isOutage(),
                    "a call without a wait time did not fail in the pause",
                    call);
        }
    }

    private void checkIsFree(LockRequest request, boolean isFree) {
        CompletableFuture<Lease> call = acquire(1, request.waitTime(Duration.ZERO));
        call.thenAccept(Lease::releaseAsync);
        pass(SECONDS);
        check(isGranted(call) == isFree, request.name() + (isFree ? " was not free" : " was not kept"), call);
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
