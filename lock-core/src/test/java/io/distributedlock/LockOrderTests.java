package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Two calls that acquire the same locks in opposite orders can deadlock, even if they have not done so yet. */
@Isolated("it reads the log")
class LockOrderTests {

    private final LockEngine locks =
            LockEngine.builder(new InMemoryLockBackend()).build();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distributedlock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        locks.close();
    }

    private void take(LockRequest outer, LockRequest inner) {
        try (Lease first = locks.acquire(outer);
                Lease second = locks.acquire(inner)) {
            assertThat(first.isHeld() && second.isHeld()).isTrue();
        }
    }

    private static LockRequest declared(String template, int id) {
        return LockRequest.of(template + id).template(template + "#{#id}");
    }

    @Test
    void oppositeOrdersAreLoggedOnceWithBothCodeLocations() {
        take(declared("order:", 1), declared("stock:", 1));
        take(declared("order:", 2), declared("stock:", 2));
        assertThat(log.list).isEmpty();

        take(declared("stock:", 3), declared("order:", 3));
        take(declared("stock:", 4), declared("order:", 4));

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("'order:#{#id}'", "'stock:#{#id}'", "LockOrderTests.take", "acquireAll()");
    }

    @Test
    void locksOfOneDeclarationAreToldApartByTheirNames() {
        take(declared("account:", 1), declared("account:", 2));
        take(declared("account:", 2), declared("account:", 3));
        assertThat(log.list).isEmpty();

        take(declared("account:", 2), declared("account:", 1));

        assertThat(log.list).hasSize(1);
    }
}
