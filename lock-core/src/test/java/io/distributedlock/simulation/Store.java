package io.distributedlock.simulation;

import io.distributedlock.spi.queue.AskingBackend;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Base class of the stores: a clock, and a view of the claims for the checkers. */
abstract class Store {

    /**
     * A claim in the store.
     *
     * @param token 0 while the claim is waiting
     * @param keptUntil the true time before which no instance can remove the claim
     */
    record Claim(String holder, Host host, long token, long keptUntil) {

        boolean waits() {
            return token == 0;
        }

        @Override
        public String toString() {
            return "%s %.4s %s until %d ms"
                    .formatted(host, holder, waits() ? "waits" : "holds " + token, keptUntil / Scheduler.MILLIS);
        }
    }

    final Simulation simulation;
    private final Map<String, List<Claim>> claims = new TreeMap<>();
    private final Map<String, Long> grantedAt = new HashMap<>();
    private long clockOffset;

    Store(Simulation simulation) {
        this.simulation = simulation;
    }

    abstract AskingBackend connect(Host host);

    /** Lets the host delete what the store no longer needs. */
    abstract void cleanUp(Host host);

    /** Restarts a server without its data. It is down for this long. */
    void restart(long nanos) {
        throw new UnsupportedOperationException("this store keeps its data");
    }

    /** Checks what only this store promises, after the faults have ended and all callers are done. */
    void runTrials() {}

    /** Whether waiters have a position in the store. If not, the order of a lock's claims has no meaning. */
    boolean hasQueue() {
        return true;
    }

    /** Returns the lease that the store grants for this lease time. */
    long grantedNanos(long leaseNanos) {
        return leaseNanos;
    }

    final long micros() {
        return 1_800_000_000_000_000L + (simulation.scheduler.now() + clockOffset) / 1000;
    }

    void stepClock(long nanos) {
        clockOffset += nanos;
    }

    /** Returns the true time at which the store's clock will show this value, unless it steps. */
    final long trueTimeOf(long storeMicros) {
        return simulation.scheduler.now() + (storeMicros - micros()) * 1000;
    }

    final List<Claim> claimsOf(String lock) {
        return claims.getOrDefault(lock, List.of());
    }

    final List<Claim> allClaims() {
        return claims.values().stream().flatMap(List::stream).toList();
    }

    final Optional<Claim> find(String lock, String holder) {
        for (Claim claim : claimsOf(lock)) {
            if (claim.holder().equals(holder)) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    /** When the store last gave this holder a token, in true time. */
    long grantedAt(String holder) {
        return grantedAt.get(holder);
    }

    /** Called when a restart has erased a lock. */
    final void lost(String lock) {
        claims.remove(lock);
    }

    /** Called when the store may remove these claims from now on, although their time has not elapsed. */
    final void expire(String lock, Predicate<Claim> which) {
        long now = simulation.scheduler.now();
        claims.put(
                lock,
                claimsOf(lock).stream()
                        .map(claim ->
                                which.test(claim) ? new Claim(claim.holder(), claim.host(), claim.token(), now) : claim)
                        .toList());
    }

    /** Called after each change of a lock. Passes the change to the checkers, and may trigger a fault. */
    final void changed(String lock, Host by, List<Claim> after) {
        List<Claim> before = claimsOf(lock);
        simulation.history.add(lock, "%s writes %s: %s", by, lock, after);
        if (hasQueue()) {
            simulation.fairness.checkOrder(lock, before, after);
        }
        claims.put(lock, after);
        for (Claim claim : after) {
            if (!claim.waits()
                    && before.stream()
                            .noneMatch(earlier -> earlier.token() == claim.token()
                                    && earlier.holder().equals(claim.holder()))) {
                grantedAt.put(claim.holder(), simulation.scheduler.now());
                simulation.faults.aimAt(claim.host());
            }
        }
        simulation.faults.aimAt(by);
    }
}
