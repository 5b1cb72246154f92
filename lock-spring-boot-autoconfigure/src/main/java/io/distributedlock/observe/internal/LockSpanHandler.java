package io.distributedlock.observe.internal;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.distributedlock.HolderInfo;
import io.distributedlock.observe.LockObservationContext;
import io.micrometer.observation.Observation;
import io.micrometer.tracing.Link;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.TracingObservationHandler;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Creates each lock span when its observation ends. Links must be set when a span is created, but the holder that a
 * call waits for is known only later.
 */
public final class LockSpanHandler implements TracingObservationHandler<LockObservationContext> {

    private final Tracer tracer;

    /**
     * Creates the handler.
     *
     * @param tracer the application's tracer
     */
    public LockSpanHandler(Tracer tracer) {
        this.tracer = tracer;
    }

    private record Start(long epochMicros, long nanos) {

        static Start now() {
            return new Start(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()), System.nanoTime());
        }

        /** Uses the monotonic clock, because the wall clock may have been adjusted meanwhile. */
        long endMicros() {
            return epochMicros + NANOSECONDS.toMicros(System.nanoTime() - nanos);
        }
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof LockObservationContext;
    }

    @Override
    public void onStart(LockObservationContext context) {
        context.put(Start.class, Start.now());
        getTracingContext(context); // creates it, as Spring Boot's metrics handler requires
    }

    /** Does nothing: the error is added when the span is created. */
    @Override
    public void onError(LockObservationContext context) {}

    @Override
    public void onStop(LockObservationContext context) {
        Start start = context.getRequired(Start.class);
        Span.Builder builder = tracer.spanBuilder()
                .setParent(context.caller())
                .name(getSpanName(context))
                .startTimestamp(start.epochMicros, MICROSECONDS);
        HolderInfo holder = context.holder();
        TraceContext holderSpan = holder == null ? null : Traceparent.read(holder.traceparent(), tracer);
        if (holderSpan != null) {
            builder.addLink(new Link(holderSpan));
        }
        Span span = builder.start();
        tagSpan(context, span);
        if (context.getError() != null) {
            span.error(context.getError());
        }
        span.end(start.endMicros(), MICROSECONDS);
    }

    @Override
    public Tracer getTracer() {
        return tracer;
    }
}
