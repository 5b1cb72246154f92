package io.distributedlock.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Listeners, decorators and backends that implement only the methods of the earliest API. */
@SuppressWarnings("deprecation")
class EarlierProgramTests {

    private final EarlierStore store = new EarlierStore(new InMemoryLockBackend());

    @Test
    void listenerLearnsOfALostLease() {
        List<LossReason> losses = new CopyOnWriteArrayList<>();
        LockListener listener = new LockListener() {
            @Override
            public void lost(LeaseInfo lease, LossReason reason) {
                losses.add(reason);
            }
        };
        try (LockEngine engine = LockEngine.builder(store).listener(listener).build();
                Lease lease = engine.acquire(LockRequest.of("a").maxHoldTime(Duration.ofMillis(100)))) {
            await().untilAsserted(() -> assertThat(losses).containsExactly(LossReason.MAX_HOLD_TIME));
            assertThat(lease.isHeld()).isFalse();
        }
    }

    @Test
    void decoratorsWorkAndSayWhatTheyLack() {
        try (LockEngine engine = LockEngine.builder(store).build()) {
            EarlierManager locks = new EarlierManager(engine);
            try (Lease lease = new EarlierLease(locks.acquire(LockRequest.of("a")))) {
                assertThat(lease.isHeld()).isTrue();
                assertThatThrownBy(() -> lease.extend(Duration.ofMinutes(1)))
                        .isInstanceOf(UnsupportedOperationException.class)
                        .hasMessageContaining("EarlierLease cannot extend a lease; implement extend()");
            }
            assertThatThrownBy(() -> locks.asReadWriteLock("a"))
                    .isInstanceOf(UnsupportedOperationException.class)
                    .hasMessageContaining("EarlierManager has no read-write locks; implement asReadWriteLock()");
        }
    }

    @Test
    void storeThatCountsItsWaitersShowsAsMany() {
        store.waiters = 2;
        try (LockEngine engine = LockEngine.builder(store).build()) {
            assertThat(engine.inspect("a").waiters()).hasSize(2);
        }
    }

    @Test
    void storeThatCannotKeepAReleasedLockIsReported() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.distributedlock");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        store.keeps = false;
        try (LockEngine engine = LockEngine.builder(store).build()) {
            assertThat(engine.held()).isEmpty();
            assertThat(log.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .anyMatch(line -> line.startsWith("an earlier store does not support minHoldTime"));
        } finally {
            logger.detachAppender(log);
        }
    }
}
