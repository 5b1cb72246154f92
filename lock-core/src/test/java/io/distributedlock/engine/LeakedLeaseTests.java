package io.distributedlock.engine;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class LeakedLeaseTests extends EngineFixture {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distributedlock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 45})
    void leaseOpenForThirtyRenewalIntervalsIsReportedOnceWithItsCaller(int leaseSeconds) {
        try (Lease lease = engine.acquire(order.leaseTime(ofSeconds(leaseSeconds)))) {
            time.pass(ofSeconds(149));
            assertThat(warnings()).isEmpty();
            time.pass(ofSeconds(7));
            assertThat(warnings()).hasSize(1);

            time.pass(ofMinutes(10));
            assertThat(lease.isHeld()).isTrue();
            assertThat(warnings())
                    .singleElement()
                    .asString()
                    .contains("order:42", "still close the lease", "\tat org.junit");
        }
    }

    @Test
    void leaseWithMaxHoldTimeOrTemplateIsNotReported() {
        try (Lease bounded = engine.acquire(order.maxHoldTime(ofHours(1)));
                Lease declared = engine.acquire(LockRequest.of("report").template("report"))) {
            time.pass(ofMinutes(30));
            assertThat(bounded.isHeld()).isTrue();
            assertThat(declared.isHeld()).isTrue();
            assertThat(warnings()).isEmpty();
        }
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
