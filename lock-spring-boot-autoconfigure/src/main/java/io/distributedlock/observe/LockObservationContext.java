package io.distributedlock.observe;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockRequest;
import io.micrometer.observation.Observation;
import io.micrometer.tracing.TraceContext;
import org.jspecify.annotations.Nullable;

/** The observation context of a wait or a lease. It is complete when the observation ends. */
public final class LockObservationContext extends Observation.Context {

    private final LockRequest request;
    private final TraceContext caller;
    private volatile @Nullable HolderInfo holder;
    private volatile @Nullable Long fencingToken;
    private volatile @Nullable String outcome;

    /**
     * For this library only.
     *
     * @hidden
     */
    public LockObservationContext(LockRequest request, TraceContext caller) {
        this.request = request;
        this.caller = caller;
    }

    /** {@return the lock request} */
    public LockRequest request() {
        return request;
    }

    /** {@return the lock's holder after the call had waited for 100 ms; {@code null} if it did not wait that long} */
    public @Nullable HolderInfo holder() {
        return holder;
    }

    /** {@return the token of the lease; {@code null} for a wait} */
    public @Nullable Long fencingToken() {
        return fencingToken;
    }

    /** {@return one of the values of {@link LockObservation.LowCardinality#OUTCOME}; {@code null} until the end} */
    public @Nullable String outcome() {
        return outcome;
    }

    /**
     * For this library only.
     *
     * @hidden
     */
    public TraceContext caller() {
        return caller;
    }

    /**
     * For this library only.
     *
     * @hidden
     */
    public void holder(@Nullable HolderInfo info) {
        holder = info;
    }

    /**
     * For this library only.
     *
     * @hidden
     */
    public void fencingToken(long token) {
        fencingToken = token;
    }

    /**
     * For this library only.
     *
     * @hidden
     */
    public void outcome(String word) {
        outcome = word;
    }
}
