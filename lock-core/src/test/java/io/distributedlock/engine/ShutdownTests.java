package io.distributedlock.engine;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.memory.InMemoryLockBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShutdownTests extends EngineFixture {

    private final LockEngine stopped =
            LockEngine.builder(backend).shutdownTimeout(Duration.ofMillis(50)).build(time.threads(), time.clock());

    @Test
    void shutdownEndsWaitsAndRefusesNewClaims() {
        Lease lease = other.acquire(order);
        CompletableFuture<Lease> waiting = stopped.acquireAsync(order);
        stopped.close();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(LockBackendException.class);
        assertThatThrownBy(() -> stopped.acquire(order)).hasMessageContaining("shut down");
        lease.close();
    }

    @Test
    void shutdownLetsACallThatHoldsALockTakeMore() throws Exception {
        LockEngine graceful =
                LockEngine.builder(backend).shutdownTimeout(ofMinutes(1)).build(time.threads(), time.clock());
        Lease lease = graceful.acquire(order);
        CompletableFuture<Lease> waiting = graceful.acquireAsync(order);
        Thread shutdown = new Thread(graceful::stop);
        shutdown.start();
        assertThatThrownBy(waiting::join).hasMessageContaining("shut down");

        await("the shutdown's wait")
                .until(() -> shutdown.getState() == Thread.State.TIMED_WAITING || !shutdown.isAlive());
        graceful.acquire(LockRequest.of("stock:7")).close();
        assertThat(lease.isHeld()).isTrue();
        lease.close();
        shutdown.join();
        assertThatThrownBy(() -> graceful.acquire(order)).hasMessageContaining("shut down");
    }

    @Test
    @Timeout(30)
    void callThatStopsTheEngineIsNotWaitedFor() throws Exception {
        LockEngine graceful =
                LockEngine.builder(backend).shutdownTimeout(ofMinutes(1)).build(time.threads(), time.clock());
        Lease own = graceful.acquire(order);
        Lease others = graceful.acquireAsync(LockRequest.of("stock:7")).join();
        CompletableFuture<Boolean> ownDuringTheShutdown = new CompletableFuture<>();
        Thread work = new Thread(() -> {
            while (!isRefusing(graceful)) {
                Thread.onSpinWait();
            }
            ownDuringTheShutdown.complete(own.isHeld());
            others.close();
        });
        work.start();
        graceful.stop();
        assertThat(ownDuringTheShutdown).as("held while others are waited for").isCompletedWithValue(true);
        assertThat(own.isHeld()).isFalse();
        work.join();
        own.close();
    }

    /** Exits the JVM from a call that holds a lock. */
    static final class Exit {

        public static void main(String[] kind) throws InterruptedException {
            LockEngine engine = LockEngine.builder(new InMemoryLockBackend())
                    .shutdownTimeout(ofMinutes(5))
                    .build();
            Runtime.getRuntime().addShutdownHook(new Thread(engine::close));
            Thread.Builder threads = kind[0].equals("virtual") ? Thread.ofVirtual() : Thread.ofPlatform();
            threads.start(() -> engine.withLock(LockRequest.of("deployment"), () -> System.exit(0)))
                    .join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"platform", "virtual"})
    void callThatEndsTheJvmIsNotWaitedFor(String thread) throws Exception {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Exit.class.getName(),
                        thread)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(jvm.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(jvm.exitValue()).isZero();
        } finally {
            jvm.destroyForcibly();
        }
    }

    private static boolean isRefusing(LockEngine engine) {
        try {
            engine.tryAcquire(LockRequest.of("probe")).ifPresent(Lease::close);
            return false;
        } catch (LockBackendException _) {
            return true;
        }
    }

    @Test
    void workThatOutlivesTheShutdownGetsNoLock() {
        Lease lease = stopped.acquire(order);
        stopped.stop();
        assertThatThrownBy(() -> stopped.acquire(LockRequest.of("stock:7"))).hasMessageContaining("shut down");
        lease.close();
    }

    @Test
    void shutdownReleasesOpenLeasesAndReportsTheLoss() {
        Lease lease = stopped.acquire(order);
        stopped.close();
        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.lost()).isCompletedWithValue(LossReason.SHUTDOWN);
        other.acquire(order).close();
        lease.close();
    }

    @Test
    void engineTakesClaimsAgainAfterARestart() {
        stopped.acquire(order).close();
        stopped.stop();
        assertThatThrownBy(() -> stopped.acquire(order)).hasMessageContaining("shut down");
        stopped.start();
        stopped.acquire(order.minHoldTime(ofMinutes(30))).close();
        assertThat(other.tryAcquire(order)).as("kept for its minHoldTime again").isEmpty();
        stopped.stop();
    }

    @Test
    void onlyTheLocksOfWorkThatGoesOnStayTakenForALease() throws Exception {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Thread worker = Thread.ofPlatform().start(() -> {
            try (Lease _ = stopped.acquire(order)) {
                mayEnd.join();
            }
        });
        await().until(() -> !stopped.held().isEmpty());
        Thread.ofPlatform()
                .start(() -> stopped.acquire(LockRequest.of("of a dead thread")))
                .join();
        stopped.acquireAsync(LockRequest.of("of the application")).join();
        stopped.startCall(List.of(LockRequest.of("of a future").leaseTime(ofSeconds(15))))
                .granted()
                .join();
        List<String> names = List.of(order.name(), "of a dead thread", "of the application", "of a future", "own");
        Predicate<String> isTaken = name ->
                other.tryAcquire(LockRequest.of(name)).map(Lease::release).isEmpty();

        try (Lease _ = stopped.acquire(LockRequest.of("own"))) {
            stopped.close();
        }

        time.pass(ofSeconds(14));
        assertThat(names).filteredOn(isTaken).containsExactly(order.name(), "of a future");
        time.pass(ofSeconds(2));
        assertThat(names).noneMatch(isTaken);
        mayEnd.complete(true);
        worker.join();
    }

    @Test
    void stopNowFreesTheLocksOfWorkToo() {
        stopped.startCall(List.of(order)).granted().join();

        stopped.stopNow();

        assertThat(other.tryAcquire(order)).hasValueSatisfying(Lease::close);
    }
}
