package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks mutual exclusion, permits, token order, lock-delay and minHoldTime, and that no engine considers a lease valid
 * for longer than the store keeps it, or ends it earlier than {@code remaining()} said.
 */
final class Safety {

    private final Simulation simulation;
    private final long lockDelay;

    /** A wall clock that steps forward ends leases early, because it cannot be told from a suspended host. */
    private final boolean leasesMayEndEarly;

    private final List<Hold> holds = new ArrayList<>();
    private final Map<String, Long> lastToken = new HashMap<>();
    private final Map<String, Long> lastExclusiveToken = new HashMap<>();
    private final Set<String> tokens = new HashSet<>();
    private final Set<String> excused = new HashSet<>();

    Safety(Simulation simulation) {
        this.simulation = simulation;
        this.lockDelay = simulation.scenario.lockDelay().toNanos();
        this.leasesMayEndEarly = simulation.scenario.faults().contains(Faults.Kind.HOST_CLOCK_FORWARD);
    }

    /**
     * Exempts the current claims from the checks. This is the only overlap that docs/backends.md allows for
     * these faults: when the store's clock steps forward, the claims that are in the store at that moment expire early.
     */
    void excuseCurrentClaims() {
        simulation.store.allClaims().forEach(claim -> excused.add(claim.holder()));
        holds.forEach(hold -> excused.add(hold.holder));
    }

    /** Exempts a claim that a failover has brought back. */
    void excuse(String holder) {
        excused.add(holder);
    }

    boolean isExcused(String holder) {
        return excused.contains(holder);
    }

    /**
     * Records that a caller starts to work. If its lease has already expired, {@code isHeld()} tells it so, and it does
     * not count as a holder.
     */
    void granted(Hold hold) {
        if (hold.nanosValid() == 0 || excused.contains(hold.holder)) {
            return;
        }
        simulation.history.add(hold.lock(), "GRANT %s for %d ms", hold, hold.nanosValid() / MILLIS);
        hold.lastValid = now();
        // Subtracts 1% because the host's clock may run fast.
        hold.keptUntil = simulation.store.grantedAt(hold.holder)
                + hold.request.minHoldTime().toNanos() / 100 * 99;
        holds.removeIf(other -> !occupies(other));
        checkExclusion(hold);
        checkToken(hold);
        holds.add(hold);
        simulation.shortPauses.workStarted(hold);
        simulation.faults.aimAtDeadline(hold.instance.host, hold.nanosValid());
    }

    void released(Hold hold) {
        simulation.history.add(hold.lock(), "RELEASE %s", hold);
        hold.working = false;
    }

    /**
     * Whether a hold excludes others: its lease is valid, its holder may not know yet that it has lost the lock, or its
     * minHoldTime has not elapsed.
     */
    private boolean occupies(Hold hold) {
        return !excused.contains(hold.holder)
                && (hold.nanosValid() > 0
                        || (hold.working && now() < hold.lastValid + lockDelay)
                        || now() < hold.keptUntil);
    }

    private void checkExclusion(Hold next) {
        List<Hold> others =
                holds.stream().filter(other -> other.lock().equals(next.lock())).toList();
        // Readers that share a claim count as one.
        long earlier = others.stream()
                .filter(other -> other.token() < next.token())
                .map(other -> other.request.permits() == 0 ? other.holder : other)
                .distinct()
                .count();
        int permits = next.request.permits();
        if (others.stream().anyMatch(other -> other.isExclusive() || next.isExclusive())) {
            violation(next, "%s was granted while the lock was taken by %s", next, others);
        } else if (permits > 0 && earlier >= permits) {
            violation(next, "%s was granted one of %d permits after %s", next, permits, others);
        }
    }

    private void checkToken(Hold next) {
        long last = (next.isExclusive() ? lastToken : lastExclusiveToken).getOrDefault(next.lock(), 0L);
        if (next.token() <= last) {
            violation(next, "%s was granted after token %d", next, last);
        }
        if (!tokens.add(next.lock() + " " + next.token())) {
            violation(next, "%s has the token of an earlier holder", next);
        }
        lastToken.merge(next.lock(), next.token(), Math::max);
        if (next.isExclusive()) {
            lastExclusiveToken.put(next.lock(), next.token());
        }
    }

    /** Detects a wrong deadline immediately, even if no other instance happens to acquire the lock early. */
    void checkDeadlines() {
        for (Hold hold : holds) {
            long valid = hold.nanosValid();
            if (excused.contains(hold.holder)) {
                continue;
            }
            checkPromise(hold, valid);
            if (valid == 0) {
                continue;
            }
            hold.lastValid = now();
            long kept = simulation
                    .store
                    .find(hold.lock(), hold.holder)
                    .filter(claim -> !claim.waits())
                    .map(claim -> claim.keptUntil() - lockDelay - now())
                    .orElse(0L);
            if (valid > kept) {
                violation(
                        hold,
                        "%s considers its lease valid for %d ms, but the store keeps it for %d ms",
                        hold,
                        valid / MILLIS,
                        kept / MILLIS);
            }
        }
    }

    private void checkPromise(Hold hold, long valid) {
        if (leasesMayEndEarly || !hold.working || hold.instance.host.hasCrashed()) {
            return;
        }
        long early = hold.promisedUntil - (now() + valid);
        if (early > 0) {
            violation(hold, "%s ends %d ms earlier than remaining() said", hold, early / MILLIS);
        }
        // The monotonic clock may run fast, and the wall clock counts whole milliseconds.
        hold.promisedUntil = Math.max(hold.promisedUntil, now() + valid / 100 * 99 - 3 * MILLIS);
    }

    /** Checks that the application is told no more than the deadline that {@link #checkDeadlines} verifies. */
    void checkRemaining(Hold hold) {
        long valid = hold.nanosValid();
        long told = hold.lease.remaining().toNanos();
        if (told > valid) {
            violation(hold, "%s has %d ms left, but remaining() is %d ms", hold, valid / MILLIS, told / MILLIS);
        }
    }

    private void violation(Hold hold, String format, Object... values) {
        simulation.history.violation(hold.lock(), format, values);
    }

    private long now() {
        return simulation.scheduler.now();
    }
}
