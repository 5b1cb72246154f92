package io.distributedlock.engine;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ShortenedLeaseTests extends EngineFixture {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distributedlock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        backend.session = ofSeconds(6);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    @Test
    void leaseShortenedBySessionIsLoggedOncePerDeclaredName() {
        LockRequest declared = order.template("order:#{#id}");
        try (Lease lease = engine.acquire(declared)) {
            time.pass(ofSeconds(5));
            assertThat(lease.remaining()).isLessThanOrEqualTo(ofSeconds(6));
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("order:#{#id}", "6s instead of 15s", "Test store at nowhere:1");
    }

    @Test
    void defaultLeaseThatNobodyChoseIsNotLogged() {
        LockEngine defaults = LockEngine.builder(backend).build(time.threads(), time.clock());
        try (Lease lease = defaults.acquire(LockRequest.of("report"))) {
            time.pass(ofSeconds(5));
            assertThat(lease.remaining()).isLessThanOrEqualTo(ofSeconds(6));
        }
        assertThat(log.list).noneMatch(event -> event.getFormattedMessage().contains("has a lease of"));
    }

    @Test
    void leaseTimeOfTheEngineIsLogged() {
        try (LockEngine longer =
                        LockEngine.builder(backend).leaseTime(ofSeconds(60)).build(time.threads(), time.clock());
                Lease _ = longer.acquire(LockRequest.of("report"))) {
            time.pass(ofSeconds(5));
        }
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("6s instead of 1m"));
    }

    @Test
    void leaseWithinSessionIsNotLogged() {
        try (Lease lease = engine.acquire(order.leaseTime(ofSeconds(1)))) {
            time.pass(ofSeconds(5));
            assertThat(lease.isHeld()).isTrue();
        }
        assertThat(log.list).isEmpty();
    }
}
