package io.distributedlock.spi.queue;

import static io.distributedlock.engine.Interleavings.require;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.engine.FrozenTime;
import io.distributedlock.engine.Interleavings;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every pair of events of one waiting claim, on two threads, in the interleavings that Lincheck chooses. */
@Tag("interleavings")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class AskingClaimRaceTests {

    private static final int INVOCATIONS = Integer.getInteger("lincheck.invocations", 60);
    private static final LockClaim CLAIM = LockClaim.exclusive(
                    "order:42", "holder", Duration.ofSeconds(15), new HolderInfo("test", "instance", "thread"))
            .withWaitTime(Duration.ofSeconds(5));
    private static final LockGrant GRANT = new LockGrant(CLAIM, 7, 1, 0, CLAIM.leaseTime());

    /** The first five are replies to the request in flight. */
    enum Event {
        GRANTED,
        TAKEN,
        TAKEN_AFTER_THE_WAIT_TIME,
        GONE,
        FAILURE,
        GRANT_BY_MESSAGE,
        NOTIFICATION,
        RELEASE;

        boolean isReply() {
            return compareTo(FAILURE) <= 0;
        }
    }

    /** A notification also represents the end of a polling interval. A request has only one reply. */
    static Stream<Arguments> pairs() {
        return Stream.of(Event.values())
                .flatMap(first -> Stream.of(Event.values())
                        .filter(second -> !second.isReply() && first.compareTo(second) <= 0)
                        .flatMap(second -> Stream.of(true, false)
                                .filter(underWay -> underWay || !first.isReply())
                                .map(underWay -> Arguments.of(first, second, underWay))));
    }

    @ParameterizedTest(name = "{0} and {1}, request under way: {2}")
    @MethodSource("pairs")
    void theCallerAndTheStoreAgreeOnTheOutcome(Event first, Event second, boolean underWay) {
        Interleavings.explore(INVOCATIONS, () -> new Store(new AtomicLong()).race(first, second, underWay));
    }

    private static final class Store extends AskingBackend {

        private final AtomicLong clock;
        private final List<CompletableFuture<Reply>> requests = new ArrayList<>();
        private int removals;
        private boolean overlapped;

        Store(AtomicLong clock) {
            super(new FrozenTime(), clock::get);
            this.clock = clock;
        }

        void race(Event first, Event second, boolean underWay) {
            CompletableFuture<Optional<LockGrant>> result = acquire(CLAIM);
            if (!underWay) {
                happen(Event.TAKEN);
            }
            Thread other = new Thread(() -> happen(first));
            other.start();
            happen(second);
            try {
                other.join();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            boolean polledAgain = requests.size() > 1;
            for (int i = 0; i < requests.size(); i++) {
                requests.get(i).complete(new Reply.Taken(Duration.ofSeconds(1)));
            }
            check(List.of(first, second), result, polledAgain || requests.size() > 1);
        }

        private void check(List<Event> events, CompletableFuture<Optional<LockGrant>> result, boolean polledAgain) {
            boolean granted = result.isDone()
                    && !result.isCompletedExceptionally()
                    && result.join().isPresent();
            require(!overlapped, "a request was sent while another was under way, or after the removal");
            if (events.contains(Event.RELEASE)) {
                require(result.isDone() && removals > 0, "a released claim still waits, or stays in the store");
                return;
            }
            require(!granted || removals == 0, "the caller has the lock, and its claim was removed from the store");
            require(granted || !events.contains(Event.GRANTED), "a grant was dropped");
            require(result.isDone() || !events.contains(Event.GRANT_BY_MESSAGE), "a grant by message was dropped");
            require(result.isDone() || polledAgain || !events.contains(Event.NOTIFICATION), "a notification was lost");
            require(
                    granted || removals > 0 || !events.contains(Event.TAKEN_AFTER_THE_WAIT_TIME),
                    "a claim that timed out stays in the store");
        }

        private void happen(Event event) {
            switch (event) {
                case GRANTED -> firstRequest().complete(new Reply.Granted(GRANT));
                case TAKEN -> firstRequest().complete(new Reply.Taken(Duration.ofSeconds(1)));
                case TAKEN_AFTER_THE_WAIT_TIME -> {
                    clock.addAndGet(CLAIM.waitTime().toNanos());
                    happen(Event.TAKEN);
                }
                case GONE -> firstRequest().complete(new Reply.Gone());
                case FAILURE -> firstRequest().completeExceptionally(new IOException("no reply"));
                case GRANT_BY_MESSAGE -> granted(GRANT);
                case NOTIFICATION -> pollNow(CLAIM.holder());
                case RELEASE -> release(CLAIM, Duration.ZERO);
            }
        }

        private synchronized CompletableFuture<Reply> firstRequest() {
            return requests.get(0);
        }

        @Override
        protected synchronized CompletableFuture<Reply> ask(LockClaim claim) {
            overlapped |= removals > 0 || isUnderWay();
            CompletableFuture<Reply> reply = new CompletableFuture<>();
            requests.add(reply);
            return reply;
        }

        @Override
        protected synchronized CompletableFuture<Boolean> remove(LockClaim claim, Duration keep) {
            overlapped |= isUnderWay();
            removals++;
            return CompletableFuture.completedFuture(true);
        }

        private boolean isUnderWay() {
            return !requests.isEmpty() && !requests.get(requests.size() - 1).isDone();
        }

        @Override
        public String description() {
            return "a scripted store";
        }

        @Override
        public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<LockInfo> inspect(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Long> forceRelease(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<BackendStatus> check() {
            throw new UnsupportedOperationException();
        }
    }
}
