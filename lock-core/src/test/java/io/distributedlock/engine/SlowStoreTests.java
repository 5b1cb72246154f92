package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SwitchableBackend.Line;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowStoreTests extends EngineFixture {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 50, 200, 299, 300, 500, 2_000})
    void slowStoreGrantsAFreeLockDespiteAShortWaitTime(int waitMillis) {
        backend.delay(time, ofMillis(300));
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ofMillis(waitMillis)));

        time.pass(ofMillis(300));

        assertThat(acquiring).isCompleted();
        backend.delay(time, Duration.ZERO);
        acquiring.join().close();
    }

    @Test
    void slowStoreGrantsSeveralFreeLocksDespiteAShortWaitTime() {
        backend.delay(time, ofMillis(300));
        LockRequest first = LockRequest.of("a").waitTime(ofMillis(50));
        CompletableFuture<LeaseGroup> acquiring =
                engine.startCall(List.of(first, order)).granted();

        time.pass(ofMillis(600));

        assertThat(acquiring).isCompleted();
        backend.delay(time, Duration.ZERO);
        acquiring.join().close();
    }

    @Test
    void refusalByASlowStoreNamesTheHolder() {
        Lease held = other.acquire(order);
        backend.delay(time, ofMillis(300));
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ofMillis(50)));

        time.pass(ofMillis(700));

        assertThatThrownBy(acquiring::join)
                .hasCauseInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining(Long.toString(held.fencingToken()));
        backend.delay(time, Duration.ZERO);
        held.close();
    }

    @Test
    void unresponsiveStoreTimesOutAfterASecondOfSilenceAndAProbe() {
        backend.line = Line.UNRESPONSIVE;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ofMillis(50)));

        time.pass(ofMillis(4_024));
        assertThat(acquiring).isNotDone();
        time.pass(ofMillis(1));

        assertThatThrownBy(acquiring::join).hasCauseInstanceOf(LockBackendException.class);
        backend.line = Line.UP;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 5})
    void firstConnectionMayTakeSeconds(int waitSeconds) {
        backend.delay(time, ofSeconds(6));
        try (LockEngine starting = LockEngine.builder(backend).build(time.threads(), time.clock())) {
            CompletableFuture<Lease> acquiring = starting.acquireAsync(order.waitTime(ofSeconds(waitSeconds)));

            time.pass(ofSeconds(6));

            assertThat(acquiring).isCompleted();
            backend.delay(time, Duration.ZERO);
            acquiring.join().close();
        }
    }

    @Test
    void firstConnectionAfterARestartMayTakeSeconds() {
        try (LockEngine restarted = LockEngine.builder(backend).build(time.threads(), time.clock())) {
            restarted.stop();
            backend.delay(time, ofSeconds(6));
            restarted.start();
            CompletableFuture<Lease> acquiring = restarted.acquireAsync(order.waitTime(ofSeconds(1)));

            time.pass(ofSeconds(6));

            assertThat(acquiring).isCompleted();
            backend.delay(time, Duration.ZERO);
            acquiring.join().close();
        }
    }

    @Test
    void callsFailTenSecondsAfterTheStartWhenTheStoreIsUnresponsive() {
        backend.line = Line.UNRESPONSIVE;
        try (LockEngine starting = LockEngine.builder(backend).build(time.threads(), time.clock())) {
            CompletableFuture<Lease> acquiring = starting.acquireAsync(order.waitTime(ofSeconds(2)));

            time.pass(ofSeconds(10));
            assertThat(acquiring).isNotDone();
            time.pass(ofSeconds(3));

            assertThatThrownBy(acquiring::join).hasCauseInstanceOf(LockBackendException.class);
            backend.line = Line.UP;
            time.pass(ofMinutes(1)); // lets pending releases end; close() would wait for them
        }
    }

    @Test
    void callsFailInTimeWhenTheStoreRefusesTheFirstConnection() {
        backend.line = Line.DOWN;
        try (LockEngine starting = LockEngine.builder(backend).build(time.threads(), time.clock())) {
            CompletableFuture<Lease> acquiring =
                    starting.acquireAsync(LockRequest.of("order:42").waitTime(ofSeconds(2)));

            time.pass(ofSeconds(3));

            assertThatThrownBy(acquiring::join)
                    .hasCauseInstanceOf(LockBackendException.class)
                    .hasMessageContaining("Connection refused");
            backend.line = Line.UP;
            time.pass(ofMinutes(1)); // lets pending releases end; close() would wait for them
        }
    }
}
