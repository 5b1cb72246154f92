package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.store.Causes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks calls with {@code onOutage = RUN}, at the end of a run, when the state of the store is known. A healthy store
 * never has an outage, whatever pauses or starves the caller. A known outage costs no waiting, and ends soon after
 * the store is back.
 */
final class OutageTrials {

    private static final CallOptions RUN = CallOptions.ORDINARY.skippingOutage(true);

    /** The timeout of a probe, and time to reconnect. */
    private static final long RECOVERY = 4 * SECONDS;

    private static final long PARTITION = 12 * SECONDS;

    private final Simulation simulation;
    private final Dice dice;
    private final Instance caller;
    private final Instance holder;

    OutageTrials(Simulation simulation) {
        this.simulation = simulation;
        this.dice = simulation.dice;
        this.caller = simulation.instances.get(0);
        this.holder = simulation.instances.get(1);
    }

    void run() {
        simulation.scheduler.runFor(2 * RECOVERY);
        dice.<Runnable>oneOf(List.of(this::pauseBehindAHolder, this::starve, this::cutOffTheStore))
                .run();
    }

    /** Each call gets its free lock, however late the replies are read, unless the lease has expired by then. */
    private void starve() {
        long shortage = dice.nextLong(4 * SECONDS, 20 * SECONDS);
        simulation.history.add("", "FAULT CPU_SHORTAGE at %s, %d ms", caller.host, shortage / MILLIS);
        caller.host.starve(shortage);
        long lease = simulation.store.grantedNanos(caller.leaseTime.toNanos());
        long expiry = simulation.scheduler.now() + lease / 2; // less the largest margin
        List<CompletableFuture<Throwable>> calls = IntStream.range(0, 4)
                .mapToObj(i -> call(RUN, "free-" + i, dice.oneOf(0, 300, 2_000, 5_000), dice.nextBoolean())
                        .thenApply(
                                failure -> isExpiry(failure) && simulation.scheduler.now() >= expiry ? null : failure))
                .toList();
        simulation.scheduler.runFor(shortage + RECOVERY);
        for (CompletableFuture<Throwable> call : calls) {
            if (!call.isDone() || call.join() != null) {
                simulation.history.violation(
                        "", "a call during a shortage of CPU time ended with %s", call.getNow(null));
            }
        }
    }

    private void pauseBehindAHolder() {
        CompletableFuture<Lease> held =
                holder.engine.engine().acquireAsync(request("taken", 60_000).leaseTime(Duration.ofMinutes(1)));
        runUntil(held, 60 * SECONDS);
        for (int i = 0; i < 3; i++) {
            long waitMillis = dice.oneOf(0, 300, 2_000, 5_000);
            boolean isGroup = dice.nextBoolean();
            CompletableFuture<Throwable> call = call(RUN, "taken", waitMillis, isGroup);
            long pause = dice.nextLong(dice.oneOf(300 * MILLIS, 2 * SECONDS, 6 * SECONDS));
            long before = Math.max(0, waitMillis * MILLIS - dice.nextLong(1_200 * MILLIS)) + dice.nextLong(2 * MILLIS);
            caller.host.after(before, () -> simulation.shortPauses.pause(caller.host, pause));
            simulation.scheduler.runFor(before + pause);
            runUntil(call, 30 * SECONDS);
            Throwable failure = call.getNow(null);
            // A group also fails if a pause has used up its time before it reaches the lock that is taken.
            if (!(failure instanceof LockNotAcquiredException) && (!isGroup || failure == null || isOutage(failure))) {
                simulation.history.violation("taken", "a call behind a holder ended with %s", failure);
            }
        }
        held.thenAccept(Lease::releaseAsync);
    }

    private void cutOffTheStore() {
        simulation.history.add("", "FAULT outage at %s", caller.host);
        long ends = simulation.scheduler.now() + PARTITION;
        caller.host.link.partition(PARTITION);
        CompletableFuture<Throwable> first = call(RUN, "free", dice.oneOf(0, 2_000), false);
        runUntil(first, PARTITION - SECONDS);
        call(CallOptions.ORDINARY, "free", 500, false);
        List<CompletableFuture<Throwable>> calls = List.of(
                first, call(RUN, "free", 0, false), call(RUN, "free", 5_000, false), call(RUN, "free", 5_000, true));
        simulation.scheduler.runFor(MILLIS);
        if (!calls.stream().allMatch(call -> isOutage(call.getNow(null)))) {
            simulation.history.violation(
                    "free",
                    "calls during a known outage: %s",
                    calls.stream().map(call -> call.getNow(null)).toList());
        }
        simulation.scheduler.runFor(ends + RECOVERY - simulation.scheduler.now());
        CompletableFuture<Throwable> later = call(RUN, "later", 5_000, false);
        runUntil(later, 30 * SECONDS);
        if (!later.isDone() || later.join() != null) {
            simulation.history.violation("later", "a call after the outage ended with %s", later.getNow(null));
        }
    }

    /** Completes with the call's failure, or with {@code null} if it got its locks. */
    private CompletableFuture<Throwable> call(CallOptions options, String name, long waitMillis, boolean isGroup) {
        List<LockRequest> requests = (isGroup ? Stream.of("a-" + name, name, "z-" + name) : Stream.of(name))
                .map(each -> request(each, waitMillis))
                .toList();
        CompletableFuture<List<Lease>> granted = options.applyTo(() -> isGroup
                ? caller.engine.engine().startCall(requests).granted().thenApply(LeaseGroup::leases)
                : caller.engine.engine().acquireAsync(requests.get(0)).thenApply(List::of));
        return granted.thenAccept(leases -> leases.forEach(Lease::releaseAsync))
                .handle((_, failure) -> failure == null ? null : Causes.unwrap(failure));
    }

    private static LockRequest request(String name, long waitMillis) {
        return LockRequest.of(name).template("trial").waitTime(Duration.ofMillis(waitMillis));
    }

    /** The lease expired before the grant was read, or before the rest of its group was granted. */
    private static boolean isExpiry(Throwable failure) {
        return failure != null
                && !isOutage(failure)
                && failure.getMessage().matches(".*(lease had expired|lost \\(EXPIRED\\)).*");
    }

    private static boolean isOutage(Throwable failure) {
        return failure instanceof LockBackendException store && store.isOutage();
    }

    private void runUntil(CompletableFuture<?> call, long nanos) {
        long until = simulation.scheduler.now() + nanos;
        while (!call.isDone() && !simulation.scheduler.isStopped() && simulation.scheduler.now() < until) {
            simulation.scheduler.runFor(100 * MILLIS);
        }
    }
}
