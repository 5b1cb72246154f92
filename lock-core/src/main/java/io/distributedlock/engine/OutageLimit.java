package io.distributedlock.engine;

import io.distributedlock.LockBackendException;
import org.jspecify.annotations.Nullable;

/**
 * Decides who waits during an outage. Calls with another way to go on do not begin to wait. Of the others only a few
 * do, so that they cannot occupy all threads of the application; jobs, elections and callers that hold a lock are
 * exempt from that limit.
 */
record OutageLimit(int limit, Outages outages, LocalQueues queues, LockExceptions failures, EngineClock clock) {

    /** Fails a caller that has not entered a queue yet, if it may not wait. */
    boolean refuses(Waiter waiter) {
        LockBackendException refusal = refusalOf(waiter);
        if (refusal != null) {
            waiter.refuse(refusal);
        }
        return refusal != null;
    }

    /** Fails the callers that may no longer wait, and reports the others. */
    void enforce() {
        for (Waiter waiter : queues.waiters()) {
            LockBackendException refusal = refusalOf(waiter);
            if (refusal != null) {
                queues.end(waiter, refusal);
            } else {
                outages.log.callWaits(waiter);
            }
        }
    }

    private @Nullable LockBackendException refusalOf(Waiter waiter) {
        Outage outage = outages.confirmed(waiter.name());
        if (outage == null || !queues.admits(waiter)) {
            return null; // a shutdown has its own exception, which must not be mistaken for an outage
        }
        long now = clock.nanos();
        boolean skips = waiter.request().skipsOutage();
        // Such a call must not go on beside a holder that this instance knows of.
        boolean isBehindHolder = skips && queues.isHeldHere(waiter.name());
        boolean isOutage = outage.isUnavailable() && !isBehindHolder;
        if (skips && isOutage) {
            // A call that is already waiting may be behind a holder that keeps its lock, so it keeps its wait time.
            boolean waitedBefore = waiter.hasEntered() && !outage.wasKnownAt(waiter.since());
            return waitedBefore ? null : failures.inOutage(waiter.name(), outage, now);
        }
        return waiter.holdsALock() || waiter.request().isJobOrElection() || outage.admits(waiter, limit, now)
                ? null
                : failures.refusedInOutage(waiter.name(), outage.duration(now), limit, outage.cause(), isOutage);
    }
}
