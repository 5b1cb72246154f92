package io.distributedlock.internal.aop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.SignalType;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/** Lets work run to its end after its subscriber has cancelled (ADR 0049). */
final class Uncancelled<T> extends BaseSubscriber<T> {

    private static final Logger log = LoggerFactory.getLogger(Uncancelled.class);

    /** Counted from the start. Older work may be hung or endless, and a cancellation may be all that ends it. */
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final MonoSink<T> caller;
    private final Object name;
    private final Disposable.Composite limits = Disposables.composite();
    private final long started = nanoTime();
    private volatile boolean hasCallerLeft;
    private @Nullable T result;

    private Uncancelled(MonoSink<T> caller, Object name) {
        this.caller = caller;
        this.name = name;
    }

    /**
     * @param name what the log calls the work
     * @param stop subscribed at the cancellation; when it completes, the work is cancelled too
     */
    static <T> Mono<T> of(Mono<T> work, Object name, Mono<Void> stop) {
        return Mono.create(caller -> {
            Uncancelled<T> running = new Uncancelled<>(caller, name);
            caller.onCancel(() -> running.callerLeft(stop));
            work.subscribe(running);
        });
    }

    /** The clock of {@link Mono#delay}, which a test may have replaced. */
    private static long nanoTime() {
        return Schedulers.parallel().now(TimeUnit.NANOSECONDS);
    }

    private void callerLeft(Mono<Void> stop) {
        hasCallerLeft = true;
        Duration left = LIMIT.minusNanos(nanoTime() - started);
        if (left.isNegative()) {
            cancel();
            return;
        }
        limits.add(stop.doOnSuccess(_ -> cancel()).subscribe());
        limits.add(Mono.delay(left).subscribe(_ -> {
            cancel();
            log.warn("{} is stopped halfway: its caller has cancelled it, and it has run for a minute", name);
        }));
    }

    @Override
    public Context currentContext() {
        return Context.of(caller.contextView());
    }

    @Override
    protected void hookOnNext(T value) {
        result = value;
    }

    /** After a cancellation, the sink passes the result to the subscriber's discard hook. */
    @Override
    protected void hookOnComplete() {
        caller.success(result);
    }

    @Override
    protected void hookOnError(Throwable failure) {
        if (hasCallerLeft) {
            log.error("{} failed after its caller had stopped waiting", name, failure);
        } else {
            caller.error(failure);
        }
    }

    @Override
    protected void hookFinally(SignalType end) {
        limits.dispose();
    }
}
