package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.Lease;
import io.distributedlock.engine.SimulatedEngine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Checks the order of waiters in the store and within an instance, and that an instance's waiters get a position in the
 * store's queue.
 */
final class Fairness {

    /** Several times as long as any instance continues its local hand-offs. */
    private static final long LONGEST_WITHOUT_A_CLAIM = 2 * SECONDS;

    /** A call for one exclusive lock. */
    private static final class Call {
        final Host host;
        final String lock;
        final CompletableFuture<?> result;
        long lastSeenInStore;
        long token;

        Call(Host host, String lock, CompletableFuture<?> result, long now) {
            this.host = host;
            this.lock = lock;
            this.result = result;
            this.lastSeenInStore = Math.max(now, Faults.HEALED);
        }
    }

    private final Simulation simulation;
    private final List<Call> calls = new ArrayList<>();

    /** The highest reading of the store's clock at a change of each lock. */
    private final Map<String, Long> latestChange = new HashMap<>();

    Fairness(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Checks that claims keep their positions and their order, and that no holder is queued behind a waiter. */
    void checkOrder(String lock, List<Store.Claim> before, List<Store.Claim> after) {
        long now = simulation.scheduler.now();
        List<String> staying = before.stream()
                .filter(claim -> claim.keptUntil() > now && !simulation.safety.isExcused(claim.holder()))
                .map(Store.Claim::holder)
                .filter(holder ->
                        after.stream().anyMatch(claim -> claim.holder().equals(holder)))
                .toList();
        boolean keepOrder = after.stream()
                .map(Store.Claim::holder)
                .filter(staying::contains)
                .toList()
                .equals(staying);
        boolean holdersFirst = after.stream().dropWhile(claim -> !claim.waits()).allMatch(Store.Claim::waits);
        if (!keepOrder || !holdersFirst || isOvertaken(lock, staying, before, after)) {
            simulation.history.violation(lock, "the queue %s became %s", before, after);
        }
        simulation.positions.check(lock, before, after);
    }

    /** Whether a new claim is ahead of a waiter. Redis orders claims by its clock, which must have advanced. */
    private boolean isOvertaken(String lock, List<String> staying, List<Store.Claim> before, List<Store.Claim> after) {
        long now = simulation.store.micros();
        boolean hasAdvanced = now > latestChange.getOrDefault(lock, 0L);
        latestChange.merge(lock, now, Math::max);
        List<String> known = before.stream().map(Store.Claim::holder).toList();
        return hasAdvanced
                && after.stream()
                        .dropWhile(claim -> known.contains(claim.holder()))
                        .anyMatch(claim -> claim.waits() && staying.contains(claim.holder()));
    }

    void called(Host host, String lock, CompletableFuture<Lease> result) {
        Call call = new Call(host, lock, result, simulation.scheduler.now());
        calls.add(call);
        result.thenAccept(lease -> {
            call.token = simulation.safety.isExcused(lease.holder()) ? 0 : lease.fencingToken();
            if (!SimulatedEngine.wasRequestedAgain(lease)) { // such a call has queued again
                checkLocalOrder(call);
            }
        });
    }

    /** Compares tokens, because callbacks may run out of order. */
    private void checkLocalOrder(Call served) {
        for (Call later : calls.subList(calls.indexOf(served) + 1, calls.size())) {
            if (later.host == served.host
                    && later.lock.equals(served.lock)
                    && later.token != 0
                    && later.token < served.token) {
                simulation.history.violation(
                        served.lock,
                        "a later caller of %s got token %d before %d",
                        served.host,
                        later.token,
                        served.token);
            }
        }
    }

    /** Checks that waiters have a claim in the store. Otherwise, later callers of other instances would go first. */
    void checkWaitersHaveClaims() {
        long now = simulation.scheduler.now();
        for (Call call : calls) {
            if (call.result.isDone() || call.host.hasCrashed()) {
                continue;
            }
            boolean isHeldBack = simulation.instances.stream()
                    .anyMatch(instance -> instance.host == call.host && instance.pausesClaimsOf(call.lock));
            if (isHeldBack
                    || simulation.store.claimsOf(call.lock).stream()
                            .anyMatch(claim -> claim.host() == call.host && claim.waits())) {
                call.lastSeenInStore = Math.max(now, Faults.HEALED);
            } else if (now - call.lastSeenInStore - simulation.shortPauses.nanosPausedSince(call.lastSeenInStore)
                    > LONGEST_WITHOUT_A_CLAIM) {
                simulation.history.violation(
                        call.lock, "a caller of %s waits for %s without a claim in the store", call.host, call.lock);
            }
        }
        simulation.scheduler.after(250 * MILLIS, this::checkWaitersHaveClaims);
    }
}
