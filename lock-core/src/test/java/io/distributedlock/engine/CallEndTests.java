package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockCall;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockException;
import io.distributedlock.LockInfo;
import io.distributedlock.LockInterruptedException;
import io.distributedlock.LockListener;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.internal.Environment;
import io.distributedlock.internal.store.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * However a call ends, it leaves no count, claim or lease behind. Each test ends a call in one way, and
 * {@link #theCallLeftNothing} checks what is left, before a leaked claim could expire.
 */
class CallEndTests extends EngineFixture {

    enum Api {
        ACQUIRE,
        ACQUIRE_ASYNC,
        ACQUIRE_ALL,
        START_CALL
    }

    private static final int MAX_WAITING_CALLS = 8;
    private static final Duration WAIT_TIME = ofSeconds(10);

    /** The names of a group. A call for one lock requests the middle one, and only that one is ever contended. */
    private static final List<String> NAMES = List.of("a", "order:42", "z");

    /** Held while the test acts. A blocked caller that wakes up needs it to read the clock, so the two take turns. */
    private final Object turn = new Object();

    private final Outcomes outcomes = new Outcomes();
    private final LockEngine locks = LockEngine.builder(backend)
            .leaseTime(ofMinutes(1))
            .maxWaitingCalls(MAX_WAITING_CALLS)
            .listener(outcomes)
            .build(time.threads(), clockThatTakesTurns());

    /** The test's own leases, which compete with the call. */
    private final List<Lease> rivals = new ArrayList<>();

    /** The call inside which the tested one starts. */
    private @Nullable LockCall outer;

    private Runnable afterNextGrant = () -> {};

    @AfterEach
    void theCallLeftNothing() {
        List<String> rivalHolders = rivals.stream().map(Lease::holder).toList();
        for (String name : NAMES) {
            LockInfo lock = store.inspect(name).join();
            assertThat(lock.waiters()).as("waiters of %s", name).isEmpty();
            assertThat(lock.holders()).as("holders of %s", name).allMatch(held -> rivalHolders.contains(held.holder()));
        }
        rivals.forEach(Lease::close);
        assertThat(locks.waitingCallCount()).as("waiting calls").isZero();
        assertThat(locks.queueCount()).as("queues").isZero();
        assertThat(locks.watchedCount()).as("watched leases").isZero();
        assertThat(outcomes.open)
                .as("requests without an outcome for listeners")
                .isZero();
        // Probes repeat until the store recovers.
        backend.line = Line.UP;
        backend.onAcquire = _ -> {};
    }

    // --- granted

    @ParameterizedTest
    @EnumSource
    void grantedAtOnce(Api api) {
        new Call(api, WAIT_TIME).isGranted();
    }

    @ParameterizedTest
    @MethodSource("apisAndHolders")
    void grantedAfterWaiting(Api api, boolean heldHere) {
        Lease busy = takenBy(heldHere ? locks : other);
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(busy::close);

        call.isGranted();
    }

    // --- not acquired

    @ParameterizedTest
    @MethodSource("apisAndHolders")
    void refused(Api api, boolean heldHere) {
        takenBy(heldHere ? locks : other);

        new Call(api, ZERO).failsWith(LockNotAcquiredException.class);
    }

    @ParameterizedTest
    @MethodSource("apisAndHolders")
    void timedOut(Api api, boolean heldHere) {
        takenBy(heldHere ? locks : other);
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(() -> time.pass(WAIT_TIME));

        call.failsWith(LockNotAcquiredException.class);
    }

    @ParameterizedTest
    @EnumSource
    void rejectedByTheLimitOfWaitingCalls(Api api) {
        takenBy(other);
        List<CompletableFuture<Lease>> waiting = IntStream.range(0, MAX_WAITING_CALLS)
                .mapToObj(i -> LockRequest.of("taken:" + i).waitTime(WAIT_TIME))
                .map(request -> {
                    rivals.add(other.acquireAsync(request).join());
                    return locks.acquireAsync(request);
                })
                .toList();

        new Call(api, WAIT_TIME).failsWith(LockBackendException.class);

        assertThat(waiting).allMatch(call -> call.cancel(false));
    }

    /** A call of {@code acquireAsync} holds no other lock, so it is never part of a deadlock. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ACQUIRE_ASYNC")
    void deadlocked(Api api) {
        LockRequest first = LockRequest.of("0").waitTime(ofMinutes(1));
        outer = locks.startCall(List.of(first));
        LockCall rival = other.startCall(List.of(order));
        rivals.addAll(rival.granted().join().leases());
        CompletableFuture<LeaseGroup> rivalWaits;
        try (LockCall.Scope _ = rival.enter()) {
            rivalWaits = other.startCall(List.of(first)).granted();
        }
        time.pass(ofSeconds(1));
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(() -> time.pass(ofSeconds(4)));

        call.failsWith(LockDeadlockException.class);
        rivalWaits.cancel(false);
        outer.granted().join().close();
    }

    // --- cancelled or interrupted

    @ParameterizedTest
    @MethodSource("apisAndHolders")
    void abortedWhileWaiting(Api api, boolean heldHere) {
        takenBy(heldHere ? locks : other);

        new Call(api, WAIT_TIME).abort();
    }

    @ParameterizedTest
    @EnumSource
    void abortedWhileItsGrantIsInFlight(Api api) {
        backend.delay(time, ofSeconds(1));
        Call call = new Call(api, WAIT_TIME);
        backend.delay(time, ZERO);

        call.abort();

        time.pass(ofSeconds(1));
    }

    @ParameterizedTest
    @EnumSource
    void abortedBetweenRetries(Api api) {
        backend.line = Line.REPLIES_LOST;
        Call call = new Call(api, WAIT_TIME);
        backend.line = Line.UP;

        call.abort();

        time.pass(ofSeconds(1));
    }

    // --- store failures

    @ParameterizedTest
    @MethodSource("apisAndFailures")
    void storeFails(Api api, Line failure) {
        backend.line = failure;
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(() -> time.pass(WAIT_TIME.multipliedBy(3)));

        call.failsWith(LockBackendException.class);
    }

    @ParameterizedTest
    @EnumSource
    void backendThrows(Api api) {
        backend.onAcquire = _ -> {
            throw new IllegalStateException("The client is closed");
        };
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(() -> time.pass(WAIT_TIME.multipliedBy(3)));

        call.failsWith(LockBackendException.class);
    }

    @ParameterizedTest
    @EnumSource
    void grantedAfterALostReply(Api api) {
        backend.line = Line.REPLIES_LOST;
        Call call = new Call(api, WAIT_TIME);
        backend.line = Line.UP;

        call.whileWaiting(() -> time.pass(ofSeconds(1)));

        call.isGranted();
    }

    // --- shutdown

    @ParameterizedTest
    @EnumSource
    void startedAfterShutdown(Api api) {
        locks.stopNow();

        new Call(api, WAIT_TIME).failsWith(LockBackendException.class);
    }

    @ParameterizedTest
    @EnumSource
    void shutDownWhileWaiting(Api api) {
        takenBy(other);
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(locks::stopNow);

        call.failsWith(LockBackendException.class);
    }

    // --- withdrawn while the claim is being sent: the release reaches the store first

    @ParameterizedTest
    @EnumSource
    void withdrawnJustBeforeItsClaimIsQueued(Api api) {
        takenBy(other);
        backend.onAcquire = claim -> {
            if (!claim.waitTime().isZero()) {
                locks.stopNow();
            }
        };

        new Call(api, WAIT_TIME).failsWith(LockBackendException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACQUIRE_ASYNC", "START_CALL"})
    void cancelledJustBeforeARetryWhoseReplyIsLost(Api api) {
        backend.line = Line.DOWN;
        Call call = new Call(api, WAIT_TIME);
        backend.onAcquire = claim -> {
            if (NAMES.contains(claim.name())) { // not a probe
                backend.line = Line.UP;
                call.abort();
                backend.line = Line.REPLIES_LOST;
            }
        };

        time.pass(ofSeconds(1));

        call.failsWith(CancellationException.class);
    }

    // --- lost before delivery

    @ParameterizedTest
    @EnumSource
    void lostAndGrantedAgain(Api api) {
        afterNextGrant = () -> time.suspendHost(ofMinutes(1));

        new Call(api, WAIT_TIME).isGranted();

        assertThat(backend.acquires)
                .filteredOn(claim -> claim.name().equals(order.name()))
                .hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void lostWithoutTimeLeft(Api api) {
        afterNextGrant = () -> time.suspendHost(ofMinutes(1));

        new Call(api, ZERO).failsWith(LockBackendException.class);
    }

    @ParameterizedTest
    @EnumSource
    void lostToAShutdown(Api api) {
        afterNextGrant = locks::stopNow;

        new Call(api, WAIT_TIME).failsWith(LockBackendException.class);
    }

    @ParameterizedTest
    @EnumSource
    void lostToARivalAndTimedOut(Api api) {
        afterNextGrant = () -> {
            locks.forceRelease(order.name());
            takenBy(other);
        };
        Call call = new Call(api, WAIT_TIME);

        call.whileWaiting(() -> time.pass(WAIT_TIME));

        call.failsWith(LockNotAcquiredException.class);
    }

    static Stream<Arguments> apisAndHolders() {
        return eachApiWith(false, true);
    }

    static Stream<Arguments> apisAndFailures() {
        return eachApiWith(Line.DOWN, Line.UNRESPONSIVE, Line.REPLIES_LOST);
    }

    private static Stream<Arguments> eachApiWith(Object... values) {
        return Stream.of(Api.values()).flatMap(api -> Stream.of(values).map(value -> Arguments.of(api, value)));
    }

    private Lease takenBy(LockEngine holder) {
        Lease lease = holder.acquireAsync(order).join();
        rivals.add(lease);
        return lease;
    }

    private EngineClock clockThatTakesTurns() {
        Environment clocks = time.clock().environment();
        return new EngineClock(Environment.withClocks(
                () -> {
                    synchronized (turn) {
                        return clocks.nanoTime();
                    }
                },
                clocks::wallMillis));
    }

    /** A call that releases its locks as soon as it has them. Once constructed, it has ended or is waiting. */
    private final class Call {

        private final CompletableFuture<Void> result;

        /** The thread of a blocking call. */
        private @Nullable Thread thread;

        Call(Api api, Duration waitTime) {
            LockRequest one = LockRequest.of(order.name()).waitTime(waitTime);
            List<LockRequest> all = NAMES.stream()
                    .map(name -> LockRequest.of(name).waitTime(waitTime))
                    .toList();
            result = switch (api) {
                case ACQUIRE -> blocking(() -> locks.acquire(one).close());
                case ACQUIRE_ASYNC -> locks.acquireAsync(one).thenAccept(Lease::close);
                case ACQUIRE_ALL -> blocking(() -> locks.acquireAll(all).close());
                case START_CALL -> {
                    try (LockCall.Scope _ = enterOuter()) {
                        yield locks.startCall(all).granted().thenAccept(LeaseGroup::close);
                    }
                }
            };
        }

        private LockCall.@Nullable Scope enterOuter() {
            return outer == null ? null : outer.enter();
        }

        private CompletableFuture<Void> blocking(Runnable call) {
            CompletableFuture<Void> ended = CompletableFuture.runAsync(
                    () -> {
                        try (LockCall.Scope _ = enterOuter()) {
                            call.run();
                        }
                    },
                    task -> {
                        thread = new Thread(task);
                        thread.setDaemon(true);
                        thread.start();
                    });
            await().pollDelay(ZERO)
                    .pollInterval(ofMillis(1))
                    .atMost(ofSeconds(30))
                    .until(() -> ended.isDone() || waitsForAFuture());
            return ended;
        }

        private boolean waitsForAFuture() {
            Object blocker = LockSupport.getBlocker(thread);
            return blocker != null && blocker.getClass().getEnclosingClass() == CountDownLatch.class;
        }

        void whileWaiting(Runnable action) {
            synchronized (turn) {
                assertThat(result).isNotDone();
                action.run();
            }
        }

        /** Interrupts a blocking call, or cancels another one. */
        void abort() {
            if (thread != null) {
                whileWaiting(thread::interrupt);
                failsWith(LockInterruptedException.class);
            } else {
                assertThat(result.cancel(false)).isTrue();
            }
        }

        void isGranted() {
            assertThat(result).succeedsWithin(longestWait());
        }

        void failsWith(Class<? extends RuntimeException> expected) {
            assertThat(result.handle((_, failure) -> failure == null ? null : Causes.unwrap(failure)))
                    .succeedsWithin(longestWait())
                    .isInstanceOf(expected);
        }

        private Duration longestWait() {
            return thread == null ? ZERO : ofSeconds(30);
        }
    }

    /** Counts the requests whose outcome listeners have not been told, as a gauge of waiting calls does. */
    private final class Outcomes implements LockListener {

        private int open;

        @Override
        public LockListener requested(LockRequest request) {
            open++;
            return this;
        }

        @Override
        public void acquired(LeaseInfo lease, Duration waited) {
            open--;
            if (lease.name().equals(order.name())) {
                Runnable once = afterNextGrant;
                afterNextGrant = () -> {};
                once.run();
            }
        }

        @Override
        public void notAcquired(LockRequest request, Duration waited, LockException cause) {
            open--;
        }

        @Override
        public void cancelled(LockRequest request) {
            open--;
        }
    }
}
