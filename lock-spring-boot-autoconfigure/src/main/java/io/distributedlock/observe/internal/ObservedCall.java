package io.distributedlock.observe.internal;

import io.distributedlock.HolderInfo;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockException;
import io.distributedlock.LockInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.observe.LockObservation;
import io.distributedlock.observe.LockObservationContext;
import io.micrometer.observation.Observation;
import io.micrometer.tracing.TraceContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The observations of one call. Its events arrive on different threads. */
final class ObservedCall implements LockListener {

    private static final String LOST = "lost";

    private final LockObservations observations;
    private final LockRequest request;
    private final TraceContext caller;
    private LockObservationContext context;

    /** The observation of the wait, then of the lease; {@code null} when both have ended. */
    private @Nullable Observation current;

    ObservedCall(LockObservations observations, LockRequest request, TraceContext caller) {
        this.observations = observations;
        this.request = request;
        this.caller = caller;
        this.context = new LockObservationContext(request, caller);
        this.current = observations.start(LockObservation.WAIT, context);
    }

    @Override
    public String traceparent() {
        return Traceparent.of(caller);
    }

    @Override
    public synchronized void waiting(LockRequest asked, @Nullable LockInfo lock) {
        if (lock != null && !lock.holders().isEmpty()) {
            HolderInfo holder = lock.holders().getFirst().info();
            // The store may have granted the lock to this call already.
            boolean isThisCall = holder != null && traceparent().equals(holder.traceparent());
            context.holder(isThisCall ? null : holder);
        }
    }

    @Override
    public synchronized void acquired(LeaseInfo lease, Duration waited) {
        end("acquired", null);
        context = new LockObservationContext(request, caller);
        context.fencingToken(lease.fencingToken());
        current = observations.start(LockObservation.LEASE, context);
    }

    /** Contention is not recorded as an error. */
    @Override
    public synchronized void notAcquired(LockRequest asked, Duration waited, LockException cause) {
        end(Outcomes.of(cause), cause instanceof LockNotAcquiredException ? null : cause);
    }

    @Override
    public synchronized void cancelled(LockRequest asked) {
        end("cancelled", null);
    }

    @Override
    public synchronized void lost(LeaseInfo lease, LossReason reason, Duration late) {
        end(LOST, new IllegalStateException("The lock was lost: " + reason));
    }

    @Override
    public synchronized void released(LeaseInfo lease, Duration held, ReleaseOutcome outcome) {
        end(outcome == ReleaseOutcome.ALREADY_LOST ? LOST : Outcomes.of(outcome), null);
    }

    private void end(String outcome, @Nullable Throwable error) {
        Observation ending = current;
        if (ending == null) {
            return;
        }
        current = null;
        context.outcome(outcome);
        if (error != null) {
            ending.error(error);
        }
        ending.stop();
    }
}
