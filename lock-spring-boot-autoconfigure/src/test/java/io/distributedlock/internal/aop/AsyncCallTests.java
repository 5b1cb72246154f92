package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.declaration.LockedMethods;
import io.distributedlock.internal.lease.CallOptions.Origin;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import kotlin.coroutines.EmptyCoroutineContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SignalType;

/** After a thread has worked for a call, its previous call, if any, becomes current again. */
class AsyncCallTests {

    static class Orders {

        @DistributedLock("order")
        public CompletableFuture<String> ship() {
            return CompletableFuture.completedFuture("shipped");
        }
    }

    /** The current call, scope and lease of a thread. */
    private record ThreadState(
            @Nullable AsyncCall call,
            @Nullable LockScope innermost,
            @Nullable Lease lease) {

        static ThreadState of(LockManager locks) {
            return new ThreadState(
                    AsyncCall.current(), LockScope.innermost(), locks.current().orElse(null));
        }
    }

    private record Held(AsyncCall call, LockScope under, Lease lease) {

        ThreadState state() {
            return new ThreadState(call, under, lease);
        }

        void end() {
            under.end();
            lease.release();
        }
    }

    private record Fixture(LockManager locks, LockedMethod method) {

        /** Starts a call that holds the named lock. */
        Held call(String name) {
            AsyncCall call = new AsyncCall(locks.startCall(List.of(LockRequest.of(name))), Origin.OTHER);
            Leases leases = new Leases(call.granted().join().leases());
            return new Held(call, call.begin(method, leases), leases.all().get(0));
        }

        ThreadState state() {
            return ThreadState.of(locks);
        }
    }

    private static final ThreadState NOTHING = new ThreadState(null, null, null);

    private static void with(Consumer<Fixture> test) {
        Locking.application(Orders.class).run(context -> {
            LockedMethod method = context.getBean(LockedMethods.class)
                    .find(Objects.requireNonNull(ReflectionUtils.findMethod(Orders.class, "ship")), Orders.class);
            test.accept(new Fixture(context.getBean(LockManager.class), Objects.requireNonNull(method)));
            assertThat(AsyncCall.current()).isNull();
            assertThat(LockScope.innermost()).isNull();
        });
    }

    @Test
    void callIsCurrentBetweenEnterAndClose() {
        with(at -> {
            Held call = at.call("a");
            assertThat(at.state()).isEqualTo(NOTHING);
            try (AsyncCall.Scope _ = call.call().enter()) {
                assertThat(at.state()).isEqualTo(call.state());
            }
            assertThat(at.state()).isEqualTo(NOTHING);
            call.end();
        });
    }

    @Test
    void callsNestInAnyOrderOfEnterAndLeave() {
        with(at -> {
            Held a = at.call("a");
            Held b = at.call("b");
            try (AsyncCall.Scope _ = a.call().enter()) {
                try (AsyncCall.Scope _ = b.call().leave()) {
                    assertThat(at.state()).isEqualTo(a.state());
                }
                try (AsyncCall.Scope _ = b.call().enter()) {
                    assertThat(at.state()).isEqualTo(b.state());
                    try (AsyncCall.Scope _ = b.call().leave()) {
                        assertThat(at.state()).isEqualTo(a.state());
                        try (AsyncCall.Scope _ = b.call().enter()) {
                            assertThat(at.state()).isEqualTo(b.state());
                        }
                        assertThat(at.state()).isEqualTo(a.state());
                    }
                    assertThat(at.state()).isEqualTo(b.state());
                }
                assertThat(at.state()).isEqualTo(a.state());
                try (AsyncCall.Scope _ = a.call().leave()) {
                    assertThat(at.state()).isEqualTo(NOTHING);
                }
                assertThat(at.state()).isEqualTo(a.state());
            }
            a.end();
            b.end();
        });
    }

    @Test
    void callSetInsideAScopeEndsWithTheScope() {
        with(at -> {
            Held a = at.call("a");
            Held b = at.call("b");
            try (AsyncCall.Scope _ = a.call().enter()) {
                AsyncCall.setCurrent(b.call());
                assertThat(at.state()).isEqualTo(b.state());
                AsyncCall.setCurrent(null);
                assertThat(at.state()).isEqualTo(NOTHING);
                AsyncCall.setCurrent(a.call());
                assertThat(at.state()).isEqualTo(a.state());
                AsyncCall.setCurrent(b.call());
            }
            assertThat(at.state()).isEqualTo(NOTHING);
            a.end();
            b.end();
        });
    }

    @Test
    void callSetOnAnIdleThreadIsReplacedAndRemoved() {
        with(at -> {
            Held a = at.call("a");
            Held b = at.call("b");
            AsyncCall.setCurrent(a.call());
            AsyncCall.setCurrent(b.call());
            assertThat(at.state()).isEqualTo(b.state());
            AsyncCall.setCurrent(a.call());
            assertThat(at.state()).isEqualTo(a.state());
            AsyncCall.setCurrent(null);
            assertThat(at.state()).isEqualTo(NOTHING);
            a.end();
            b.end();
        });
    }

    @Test
    void coroutineSetsTheCallOnlyWhileItRunsOnAThread() {
        with(at -> {
            Held call = at.call("a");
            Held before = at.call("b");
            CoroutineElement element = new CoroutineElement(call.call());
            AsyncCall.setCurrent(before.call());
            AsyncCall restored = element.updateThreadContext(EmptyCoroutineContext.INSTANCE);
            assertThat(at.state()).isEqualTo(call.state());
            element.restoreThreadContext(EmptyCoroutineContext.INSTANCE, restored);
            assertThat(at.state()).isEqualTo(before.state());
            AsyncCall.setCurrent(null);

            restored = element.updateThreadContext(EmptyCoroutineContext.INSTANCE);
            element.restoreThreadContext(EmptyCoroutineContext.INSTANCE, restored);
            assertThat(at.state()).isEqualTo(NOTHING);
            call.end();
            before.end();
        });
    }

    private static int depth(@Nullable Object call) {
        int depth = 0;
        for (Object around = call; around != null; around = ReflectionTestUtils.getField(around, "outer")) {
            depth++;
        }
        return depth;
    }

    @Test
    void callsThatStartEachOtherFormNoUnboundedChain() {
        with(at -> {
            Held last = at.call("a");
            for (int i = 0; i < 100; i++) {
                Held next;
                try (AsyncCall.Scope _ = last.call().enter()) {
                    next = at.call("a");
                }
                last.end();
                last = next;
            }
            assertThat(depth(last.under())).isLessThan(4);
            last.end();
        });
    }

    /** Records the current call at each signal. */
    private static final class RecordingSubscriber extends BaseSubscriber<String> {

        final List<ThreadState> state = new ArrayList<>();
        private final LockManager locks;

        RecordingSubscriber(LockManager locks) {
            this.locks = locks;
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            state.add(ThreadState.of(locks));
        }

        @Override
        protected void hookOnNext(String next) {
            state.add(ThreadState.of(locks));
        }

        @Override
        protected void hookOnComplete() {
            state.add(ThreadState.of(locks));
        }

        @Override
        protected void hookOnError(Throwable failure) {
            state.add(ThreadState.of(locks));
        }

        @Override
        protected void hookFinally(SignalType end) {
            state.add(ThreadState.of(locks));
        }
    }

    @Test
    void callIsCurrentForAStreamAndNotForItsSubscriber() {
        with(at -> {
            Held call = at.call("a");
            List<ThreadState> above = new ArrayList<>();
            Flux<String> work = Flux.<String>create(sink -> {
                above.add(at.state());
                sink.onRequest(_ -> {
                    above.add(at.state());
                    sink.next("a");
                    sink.complete();
                });
            });
            RecordingSubscriber subscriber = new RecordingSubscriber(at.locks());
            new CallScopedFlux<>(work, call.call()).subscribe(subscriber);
            subscriber.request(1);
            assertThat(above).hasSize(2).containsOnly(call.state());
            assertThat(subscriber.state).hasSize(4).containsOnly(NOTHING);

            RecordingSubscriber failed = new RecordingSubscriber(at.locks());
            new CallScopedFlux<>(Flux.<String>error(new IllegalStateException("no stock")), call.call())
                    .subscribe(failed);
            assertThat(failed.state).hasSize(3).containsOnly(NOTHING);
            call.end();
        });
    }
}
