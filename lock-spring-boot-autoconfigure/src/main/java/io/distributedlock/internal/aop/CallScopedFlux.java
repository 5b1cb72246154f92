package io.distributedlock.internal.aop;

import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.util.context.Context;

/**
 * Sets the current call for upstream signals (subscribe and request), which run the locked work. Suspends it for
 * downstream signals, which run the subscriber's code.
 */
final class CallScopedFlux<T> extends FluxOperator<T, T> {

    private final AsyncCall call;

    CallScopedFlux(Flux<T> work, AsyncCall call) {
        super(work);
        this.call = call;
    }

    @Override
    public void subscribe(CoreSubscriber<? super T> subscriber) {
        try (AsyncCall.Scope _ = call.ensureEntered()) {
            source.subscribe(new Boundary<>(subscriber, call));
        }
    }

    private static final class Boundary<T> implements CoreSubscriber<T>, Subscription {

        private final CoreSubscriber<? super T> downstream;
        private final AsyncCall call;
        private Subscription upstream = this;

        Boundary(CoreSubscriber<? super T> downstream, AsyncCall call) {
            this.downstream = downstream;
            this.call = call;
        }

        @Override
        public Context currentContext() {
            return downstream.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            upstream = subscription;
            try (AsyncCall.Scope _ = call.leave()) {
                downstream.onSubscribe(this);
            }
        }

        @Override
        public void onNext(T next) {
            try (AsyncCall.Scope _ = call.leave()) {
                downstream.onNext(next);
            }
        }

        @Override
        public void onError(Throwable failure) {
            try (AsyncCall.Scope _ = call.leave()) {
                downstream.onError(failure);
            }
        }

        @Override
        public void onComplete() {
            try (AsyncCall.Scope _ = call.leave()) {
                downstream.onComplete();
            }
        }

        @Override
        public void request(long count) {
            try (AsyncCall.Scope _ = call.ensureEntered()) {
                upstream.request(count);
            }
        }

        @Override
        public void cancel() {
            upstream.cancel();
        }
    }
}
