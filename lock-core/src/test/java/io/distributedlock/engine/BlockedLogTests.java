package io.distributedlock.engine;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.engine.SwitchableBackend.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/**
 * An appender blocks if nobody reads stdout. Here, the test's thread is both the timer and the store's thread, and each
 * line that it logs stalls it for a minute. The listener threads run only at the end.
 */
@Isolated("it reads the log")
class BlockedLogTests extends EngineFixture {

    private final List<Runnable> listenerTasks = new ArrayList<>();
    private final LockEngine locks = LockEngine.builder(backend)
            .shutdownTimeout(Duration.ZERO)
            .build(new EngineThreads(time, Runnable::run, listenerTasks::add, () -> {}), time.clock());
    private final Lease bystander = locks.acquireAsync(LockRequest.of("stock").maxHoldTime(ofMinutes(60)))
            .join();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distributedlock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
            time.pause(ofMinutes(1));
            super.append(event);
        }
    };

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        locks.close();
    }

    private void assertRenewalsContinueDespite(String line) {
        time.pass(ofMinutes(1));
        assertThat(bystander.isHeld()).as("another lock is still held").isTrue();
        assertThat(log.list).isEmpty();

        List.copyOf(listenerTasks).forEach(Runnable::run);
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains(line));
    }

    @Test
    void lostLock() {
        try (Lease lease = locks.acquire(order.maxHoldTime(ofSeconds(1)))) {
            time.pass(ofSeconds(2));

            assertThat(lease.lost()).isCompletedWithValue(LossReason.MAX_HOLD_TIME);
            assertRenewalsContinueDespite("was lost: MAX_HOLD_TIME");
        }
    }

    @Test
    void leakedLease() {
        try (Lease _ = locks.acquire(order)) {
            time.pass(ofMinutes(3));

            assertRenewalsContinueDespite("may have leaked");
        }
    }

    @Test
    void stuckHolder() {
        try (Lease _ = other.acquire(order.maxHoldTime(ofMinutes(60)))) {
            for (int call = 0; call < 3; call++) {
                CompletableFuture<Lease> waiting = locks.acquireAsync(order.waitTime(ofSeconds(5)));
                time.pass(ofMinutes(1));
                assertThat(waiting).isCompletedExceptionally();
            }

            assertRenewalsContinueDespite("may be stuck");
        }
    }

    @Test
    void shortenedLease() {
        backend.session = ofSeconds(20);
        try (Lease _ = locks.acquire(order.leaseTime(ofSeconds(30)))) {
            assertRenewalsContinueDespite("has a lease of 20s instead of 30s");
        }
    }

    @Test
    void failedRelease() {
        Lease lease = locks.acquireAsync(order.leaseTime(ofSeconds(1))).join();
        backend.line = Line.REJECTING;
        lease.close();
        time.pass(ofSeconds(8));
        backend.line = Line.UP;

        assertRenewalsContinueDespite("the lock expires in at most");
    }

    @Test
    void lossByAShutdownIsLoggedBeforeTheJvmCanExit() {
        logger.setLevel(Level.WARN);

        locks.close();

        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("was lost: SHUTDOWN"));
    }
}
