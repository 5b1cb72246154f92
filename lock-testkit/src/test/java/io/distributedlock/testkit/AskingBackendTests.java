package io.distributedlock.testkit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.queue.AskingBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("a claim on a store without a blocking acquire")
class AskingBackendTests {

    private final VirtualTime time = new VirtualTime();
    private final Store store = new Store(time);
    private final LockClaim claim = LockClaim.exclusive(
                    "order:42", "holder", ofSeconds(15), new HolderInfo("application", "instance", "thread"))
            .withWaitTime(ofSeconds(10));

    @Test
    void pollsAfterTheIntervalThatTheStoreReturns() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.taken(ofMillis(300));
        time.advance(ofMillis(299));
        assertThat(store.requests).hasSize(1);

        time.advance(ofMillis(1));
        store.granted();

        assertThat(store.requests).extracting(LockClaim::waitTime).containsExactly(ofSeconds(10), ofMillis(9_700));
        assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
        assertThat(time.pending()).isZero();
    }

    /** The backend reads its clock between accepting the grant and completing the result. */
    @Test
    void keepsAGrantByMessageWhenTheLastReplyArrivesMeanwhile() {
        AtomicReference<Runnable> atNextReading = new AtomicReference<>(() -> {});
        Store racing = new Store(time, () -> {
            atNextReading.getAndSet(() -> {}).run();
            return time.nanoTime();
        });
        CompletableFuture<Optional<LockGrant>> waiting = racing.acquire(claim);
        time.advance(claim.waitTime());
        atNextReading.set(() -> racing.taken(ofSeconds(1)));

        racing.notifyWithGrant();

        assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
        assertThat(racing.removed).isEmpty();
    }

    @Test
    void confirmsAGrantByMessageThatIsShorterThanItsMinHoldTime() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim.withMinHold(ofSeconds(60)));
        store.taken(ofSeconds(5));

        store.notifyWithGrant();

        assertThat(waiting).isNotDone();
        store.granted();
        assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
    }

    @Test
    void pollsAgainWhenNotifiedDuringARequest() {
        store.acquire(claim);
        store.notifyHolder("holder");
        assertThat(store.requests).hasSize(1);

        store.taken(ofSeconds(1));

        assertThat(store.requests).hasSize(2);
    }

    @Test
    void isRemovedAfterTheReplyToItsLastRequest() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        CompletableFuture<Boolean> released = store.release(claim, Duration.ZERO);
        assertThat(store.removed).isEmpty();

        store.granted();

        assertThat(store.removed).containsExactly("holder");
        assertThat(released).isCompletedWithValue(true);
        assertThat(waiting).isCompletedWithValue(Optional.empty());
    }

    @Test
    void isRemovedWhenItsWaitTimeExpires() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.taken(ofSeconds(60));
        time.advance(ofSeconds(10));
        assertThat(waiting).isNotDone();

        store.taken(ofSeconds(60));

        assertThat(store.removed).containsExactly("holder");
        assertThat(waiting).isCompletedWithValue(Optional.empty());
    }

    @Test
    void isRemovedOnceMoreIfAReplyWasLost() {
        CompletableFuture<Optional<LockGrant>> lost = store.acquire(claim);
        store.fails();
        assertThat(lost).isCompletedExceptionally();

        store.release(claim, Duration.ZERO);
        assertThat(store.removed).hasSize(1);
        time.advance(ofSeconds(5));

        assertThat(store.removed).containsExactly("holder", "holder");
        assertThat(time.pending()).isZero();
    }

    @Test
    void isRemovedOnceMoreIfTheReplyBeforeItsGrantWasLost() {
        store.acquire(claim);
        store.fails();
        store.acquire(claim);
        store.granted();

        store.release(claim, Duration.ZERO);
        time.advance(ofSeconds(5));

        assertThat(store.removed).hasSize(2);
    }

    @Test
    void isNotRemovedFromAStoreThatHasNoEntryForIt() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.gone();

        assertThat(waiting).isCompletedWithValue(Optional.empty());
        assertThat(store.removed).isEmpty();
        assertThat(store.forgotten).containsExactly("holder");
    }

    @Test
    void isRemovedFromAStoreThatMayStillReceiveALostRequest() {
        store.acquire(claim);
        store.fails();
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.gone();

        assertThat(waiting).isCompletedWithValue(Optional.empty());
        assertThat(store.unanswered).containsExactly("holder");
    }

    @Test
    void failsWithTheReasonWhyItsRequestWasNotSent() {
        IOException refused = new IOException("Connection refused");
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.reply.completeExceptionally(new CancellationException().initCause(refused));

        assertThat(waiting)
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCause(refused);
        assertThat(store.release(claim, Duration.ZERO)).isCompletedWithValue(false);
        assertThat(store.removed).isEmpty();
    }

    @Test
    void takesAGrantFromANotification() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.taken(ofSeconds(60));
        store.notifyWithGrant();
        time.advance(ofSeconds(60));

        assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
        assertThat(store.requests).hasSize(1);
        assertThat(store.forgotten).containsExactly("holder");
    }

    @Test
    void isRemovedAfterTheReplyThatItsGrantOvertook() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.notifyWithGrant();
        assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);

        store.release(claim, Duration.ZERO);
        assertThat(store.removed).isEmpty();
        store.granted();

        assertThat(store.removed).containsExactly("holder");
        assertThat(store.unanswered).isEmpty();
    }

    @Test
    void ignoresAGrantAfterItsRelease() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.release(claim, Duration.ZERO);
        store.notifyWithGrant();
        store.granted();

        assertThat(waiting).isCompletedWithValue(Optional.empty());
    }

    @Test
    void pollsWhenNotificationsMayHaveBeenLost() {
        store.acquire(claim);
        store.taken(ofSeconds(60));

        store.reconnected();

        assertThat(store.requests).hasSize(2);
    }

    @Test
    void isRemovedHoweverOftenThatFails() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.taken(ofSeconds(60));
        store.isUnreachable = true;
        assertThat(store.release(claim, Duration.ZERO)).isCompletedExceptionally();
        assertThat(waiting).isCompletedWithValue(Optional.empty());
        time.advance(ofSeconds(30));
        assertThat(store.removed).hasSize(31);

        store.isUnreachable = false;
        assertThat(store.release(claim, Duration.ZERO)).isCompletedWithValue(true);
        time.advance(ofSeconds(30));

        assertThat(store.removed).hasSize(32);
        assertThat(store.forgotten).containsExactly("holder");
    }

    @Test
    void sendsAnUnreachableStoreOneRemovalOfMany() {
        List<LockClaim> held = IntStream.range(0, 50)
                .mapToObj(i -> LockClaim.exclusive("order:" + i, "holder-" + i, ofSeconds(15), claim.info()))
                .toList();
        store.isUnreachable = true;
        held.forEach(each -> store.release(each, Duration.ZERO));
        store.removed.clear();
        time.advance(ofSeconds(3));
        assertThat(store.removed).hasSize(3);

        store.isUnreachable = false;
        store.removed.clear();
        time.advance(ofSeconds(30));

        assertThat(store.removed).hasSize(50).doesNotHaveDuplicates();
    }

    @Test
    void isKeptForARetryUntilItsWaitTimeHasElapsed() {
        store.acquire(claim);
        store.fails();
        time.advance(claim.waitTime().minusMillis(1));
        assertThat(store.forgotten).isEmpty();

        time.advance(ofSeconds(5));

        assertThat(store.forgotten).containsExactly("holder");
        assertThat(time.pending()).isZero();
    }

    @Test
    void isDroppedSomeSecondsAfterItFailedIfItDoesNotWait() {
        store.acquire(claim.withWaitTime(Duration.ZERO));
        store.fails();
        assertThat(store.forgotten).isEmpty();

        time.advance(ofSeconds(5));

        assertThat(store.forgotten).containsExactly("holder");
    }

    @Test
    void isDroppedWhenItsStoreIsUnreachableForLong() {
        store.isUnreachable = true;
        store.release(claim, Duration.ZERO);
        time.advance(Duration.ofMinutes(11));

        assertThat(store.forgotten).containsExactly("holder");
        assertThat(time.pending()).isZero();
    }

    @Test
    void isWithdrawnWhenItsClientCloses() {
        CompletableFuture<Optional<LockGrant>> waiting = store.acquire(claim);
        store.taken(ofSeconds(60));

        store.close();

        assertThat(store.removed).containsExactly("holder");
        assertThat(waiting).isCompletedWithValue(Optional.empty());
        assertThat(store.acquire(claim)).isCompletedExceptionally();
    }

    /** The test supplies the reply to the latest request. */
    private static final class Store extends AskingBackend {

        final List<LockClaim> requests = new ArrayList<>();
        final List<String> removed = new ArrayList<>();
        final List<String> unanswered = new ArrayList<>();
        final List<String> forgotten = new ArrayList<>();
        boolean isUnreachable;
        private final VirtualTime time;
        private CompletableFuture<Reply> reply = new CompletableFuture<>();

        Store(VirtualTime time) {
            this(time, time::nanoTime);
        }

        Store(VirtualTime time, LongSupplier nanoTime) {
            super(time, nanoTime);
            this.time = time;
        }

        void taken(Duration pollAfter) {
            reply.complete(new Reply.Taken(pollAfter));
        }

        void granted() {
            reply.complete(new Reply.Granted(grant()));
        }

        void notifyWithGrant() {
            granted(grant());
        }

        private LockGrant grant() {
            LockClaim claim = requests.get(requests.size() - 1);
            return new LockGrant(claim, 1, 1, time.nanoTime(), claim.leaseTime());
        }

        void gone() {
            reply.complete(new Reply.Gone());
        }

        void fails() {
            reply.completeExceptionally(new IOException("Connection reset"));
        }

        void notifyHolder(String holder) {
            pollNow(holder);
        }

        void reconnected() {
            pollAll();
        }

        @Override
        protected CompletableFuture<Reply> ask(LockClaim claim) {
            requests.add(claim);
            reply = new CompletableFuture<>();
            return reply;
        }

        @Override
        protected CompletableFuture<Boolean> remove(LockClaim claim, Duration keep) {
            removed.add(claim.holder());
            if (isUnanswered(claim.holder())) {
                unanswered.add(claim.holder());
            }
            return isUnreachable
                    ? CompletableFuture.failedFuture(new IOException("No reply"))
                    : CompletableFuture.completedFuture(true);
        }

        @Override
        protected void forgotten(LockClaim claim) {
            forgotten.add(claim.holder());
        }

        @Override
        public String description() {
            return "a script";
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
