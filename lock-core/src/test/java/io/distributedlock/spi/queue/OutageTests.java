package io.distributedlock.spi.queue;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@DisplayName("a backend whose store is down")
class OutageTests {

    private static final int LIMIT = 10_000;

    private final SlowStore time = new SlowStore(Duration.ZERO);
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distributedlock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final IOException down = new IOException("Connection refused");

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
    }

    private static LockClaim claim(int number) {
        return LockClaim.exclusive("order:" + number, "h" + number, ofSeconds(15), new HolderInfo("a", "i", "t"));
    }

    private static void releaseMany(Store store) {
        for (int i = 0; i < LIMIT + 10; i++) {
            var _ = store.release(claim(i), Duration.ZERO);
        }
    }

    @Test
    void keepsALimitedNumberOfRemovalsAndSaysSoOnce() {
        Store store = new Store(Runnable::run);

        releaseMany(store);

        assertThat(store.claimCount()).isEqualTo(LIMIT);
        assertThat(log.list)
                .filteredOn(event -> event.getFormattedMessage().contains("a store that is down"))
                .singleElement()
                .asString()
                .contains("10000 releases", "order:10000");
    }

    @Test
    void keepsAllRemovalsOfClaimsThatDoNotExpire() {
        Store store = new Store(Runnable::run);
        store.needsEveryRemoval = true;

        releaseMany(store);

        assertThat(store.claimCount()).isEqualTo(LIMIT + 10);
    }

    @Test
    void removesNoClaimThatWasNeverSent() {
        Store store = new Store(Runnable::run);
        store.isConnected = false;

        assertThat(store.acquire(claim(1)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCause(down);

        assertThat(store.release(claim(1), Duration.ZERO)).isCompletedWithValue(false);
        assertThat(store.claimCount()).isZero();
    }

    @Test
    void removesAClaimThatMayHaveBeenWritten() {
        Store store = new Store(Runnable::run);
        assertThat(store.acquire(claim(1))).isCompletedExceptionally();

        assertThat(store.release(claim(1), Duration.ZERO)).isCompletedExceptionally();
        assertThat(store.claimCount()).isOne();
    }

    @Test
    void removesAClaimThatMayHaveBeenWrittenAlthoughItsRetryCameAfterAPause() {
        Store store = new Store(Runnable::run);
        assertThat(store.acquire(claim(1).withWaitTime(ofSeconds(60)))).isCompletedExceptionally();
        time.advance(ofSeconds(20));
        store.isConnected = false;
        assertThat(store.acquire(claim(1).withWaitTime(ofSeconds(40)))).isCompletedExceptionally();
        store.isConnected = true;

        assertThat(store.release(claim(1), Duration.ZERO))
                .as("sent to the store")
                .isCompletedExceptionally();
        assertThat(store.claimCount()).isOne();
    }

    @Test
    void forgetsAFailedClaimOnceItIsClosed() {
        Store store = new Store(Runnable::run);
        assertThat(store.acquire(claim(1).withWaitTime(ofSeconds(60)))).isCompletedExceptionally();

        store.close();

        time.advance(ofSeconds(6));
        assertThat(store.claimCount()).isZero();
    }

    @Test
    void limitsTheBacklogOnlyOnceTheStoreIsFrozen() {
        Queue<Runnable> backlog = new ArrayDeque<>();
        Store store = new Store(backlog::add);
        for (int i = 0; i <= LIMIT; i++) {
            var _ = store.acquire(claim(i));
        }
        time.advance(ofSeconds(4));

        CompletableFuture<?> refused = store.acquire(claim(-1));

        assertThat(refused).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("10000 requests");
        assertThat(store.release(claim(-1), Duration.ZERO)).isCompletedWithValue(false);
        assertThat(backlog).hasSize(LIMIT + 1);
        backlog.remove().run();
        backlog.remove().run();
        assertThat(store.acquire(claim(-2))).isNotDone();
    }

    private final class Store extends QueueBackend {

        boolean isConnected = true;
        boolean needsEveryRemoval;

        Store(Executor stripe) {
            super(time, time, List.of(stripe));
        }

        @Override
        protected Stored read(String name) throws IOException {
            throw down;
        }

        @Override
        protected OptionalLong write(Write write) throws IOException {
            if (isConnected) {
                throw down;
            }
            CancellationException notSent = new CancellationException();
            notSent.initCause(down);
            throw notSent;
        }

        @Override
        protected boolean needsEveryRemoval() {
            return needsEveryRemoval;
        }

        @Override
        public String description() {
            return "a store that is down";
        }
    }
}
