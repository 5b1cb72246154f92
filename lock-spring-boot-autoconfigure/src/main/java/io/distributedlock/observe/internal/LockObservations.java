package io.distributedlock.observe.internal;

import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import io.distributedlock.observe.DefaultLockObservationConvention;
import io.distributedlock.observe.LockObservation;
import io.distributedlock.observe.LockObservationContext;
import io.distributedlock.observe.LockObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import java.util.function.Supplier;

/**
 * Observes each call that requests a lock within a trace: a {@link LockObservation#WAIT} and, if it gets the lock, a
 * {@link LockObservation#LEASE}. Other calls, and those in traces that are not sampled, are not observed.
 */
public final class LockObservations implements LockListener {

    private static final LockObservationConvention DEFAULT = new DefaultLockObservationConvention();

    private final Supplier<ObservationRegistry> registry;
    private final Supplier<Tracer> tracer;
    private final Supplier<LockObservationConvention> convention;

    /**
     * Creates the listener. Its dependencies are resolved lazily, because it is created before the lock managers.
     *
     * @param registry supplies the registry; like the other suppliers, it is evaluated for each call
     * @param tracer supplies the tracer, which has the caller's span
     * @param convention supplies the names and tags of the spans
     */
    public LockObservations(
            Supplier<ObservationRegistry> registry,
            Supplier<Tracer> tracer,
            Supplier<LockObservationConvention> convention) {
        this.registry = registry;
        this.tracer = tracer;
        this.convention = convention;
    }

    @Override
    public LockListener requested(LockRequest request) {
        Span caller = tracer.get().currentSpan();
        return caller == null || caller.isNoop() ? this : new ObservedCall(this, request, caller.context());
    }

    Observation start(LockObservation kind, LockObservationContext context) {
        return kind.start(convention.get(), DEFAULT, () -> context, registry.get());
    }
}
