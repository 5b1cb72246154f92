package io.distributedlock.engine;

import io.distributedlock.LockBackendException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the callers that wait during an outage, so that they cannot occupy all threads of the application. The few that
 * still wait detect the recovery. Jobs, elections and callers that hold a lock are exempt.
 */
final class OutageLimit {

    private final int limit;
    private final Outages outages;
    private final LocalQueues queues;
    private final JobsAndElections exempt;
    private final StartupCheck startup;
    private final Failures failures;
    private final EngineClock clock;

    OutageLimit(
            int limit,
            Outages outages,
            LocalQueues queues,
            JobsAndElections exempt,
            StartupCheck startup,
            Failures failures,
            EngineClock clock) {
        this.limit = limit;
        this.outages = outages;
        this.queues = queues;
        this.exempt = exempt;
        this.startup = startup;
        this.failures = failures;
        this.clock = clock;
    }

    /** Fails a caller that has not entered a queue yet, if it may not wait. */
    boolean refuses(Waiter waiter) {
        LockBackendException refusal = refusalOf(waiter);
        if (refusal != null) {
            waiter.settle();
            waiter.fail(refusal);
        }
        return refusal != null;
    }

    /** Fails the surplus callers that have been waiting since the outage was shorter. */
    void enforce() {
        for (Waiter waiter : queues.waiters()) {
            LockBackendException refusal = refusalOf(waiter);
            if (refusal != null) {
                queues.end(waiter, refusal);
            }
        }
    }

    private @Nullable LockBackendException refusalOf(Waiter waiter) {
        Outage outage = outages.of(waiter.name());
        if (outage == null || isExempt(waiter)) {
            return null;
        }
        long now = clock.nanos();
        return outage.admits(waiter, limit, now)
                ? null
                : failures.refusedInOutage(
                        waiter.name(), outage.duration(now), limit, outage.cause(), !outage.isRejection(now));
    }

    /** A shutdown has its own exception, which must not be mistaken for an outage. */
    private boolean isExempt(Waiter waiter) {
        return waiter.holdsALock()
                || exempt.contains(waiter.request().asked().template())
                || startup.isRunning()
                || !queues.admits(waiter);
    }
}
