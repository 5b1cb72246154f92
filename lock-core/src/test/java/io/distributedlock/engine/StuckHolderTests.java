package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockInfo;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.lease.EngineDiagnostics;
import io.distributedlock.internal.lease.EngineWiring;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StuckHolderTests extends EngineFixture {

    @RegisterExtension
    final CapturedLog log = new CapturedLog();

    private final EngineDiagnostics diagnostics =
            EngineWiring.diagnosticsOf(engine).orElseThrow();
    private final LockRequest stock = LockRequest.of("stock:7").template("stock:#{#id}");

    private boolean storeKnowsSince = true;
    private Instant granted = Instant.EPOCH;

    /** The in-memory store dates its grants by the system's clock. */
    @BeforeEach
    void reportVirtualTime() {
        backend.inspecting = reply -> reply.thenApply(lock -> new LockInfo(
                lock.name(),
                lock.holders().stream()
                        .map(holder -> new LockInfo.Holder(
                                holder.holder(),
                                holder.fencingToken(),
                                holder.mode(),
                                storeKnowsSince ? granted : null,
                                holder.info()))
                        .toList(),
                lock.waiters()));
    }

    private Lease holdAsJob(LockEngine holder) {
        return CallOptions.JOB.applyTo(() -> hold(holder));
    }

    private Lease hold(LockEngine holder) {
        granted = Instant.ofEpochMilli(time.clock().now().wallMillis());
        return holder.acquire(stock);
    }

    private void callersTimeOutFor(int seconds, LockRequest request) {
        for (int i = 0; i < seconds; i += 5) {
            CompletableFuture<Lease> call = engine.acquireAsync(request);
            time.pass(ofSeconds(5));
            assertThat(call).isCompletedExceptionally();
        }
    }

    private void assertOneWarning(LockEngine holder, LockRequest callers) {
        try (Lease stuck = hold(holder)) {
            callersTimeOutFor(50, callers);
            assertThat(log.lines()).isEmpty();

            callersTimeOutFor(300, callers);

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(
                            "'stock:7'",
                            "thread " + Thread.currentThread().getName(),
                            "since ",
                            "token " + stuck.fencingToken());
        }
    }

    @Test
    void holderInThisInstanceIsReportedOnce() {
        assertOneWarning(engine, stock);
    }

    @Test
    void holderInAnotherInstanceIsReportedOnce() {
        assertOneWarning(other, stock);
    }

    @Test
    void holderThatKeepsAListenerWaitingIsReportedOnce() {
        EngineWiring.of(engine).orElseThrow().recognizeListeners(() -> CallOptions.Origin.LISTENER);
        try (Lease stuck = hold(other)) {
            // On another thread, since this one has the holder's lease.
            CompletableFuture<Lease> call = CompletableFuture.supplyAsync(() -> engine.acquireAsync(stock))
                    .join();
            time.pass(ofSeconds(50));
            assertThat(log.lines()).isEmpty();

            time.pass(ofSeconds(15));
            assertThat(log.lines()).singleElement().asString().contains("token " + stuck.fencingToken());
            time.pass(ofMinutes(5));
            assertThat(log.lines()).hasSize(1);
            assertThat(call.cancel(true)).as("it was still waiting").isTrue();
        }
    }

    @Test
    void holderIsReportedToCallersThatDoNotWait() {
        assertOneWarning(other, stock.waitTime(ZERO));
    }

    @Test
    void holderIsReportedIfTheStoreDoesNotKnowSinceWhen() {
        storeKnowsSince = false;

        assertOneWarning(other, stock);
    }

    @Test
    void nextStuckHolderIsReportedAgain() {
        for (int i = 0; i < 2; i++) {
            try (Lease _ = hold(other)) {
                callersTimeOutFor(70, stock);
            }
        }

        assertThat(log.lines()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 45})
    void holderIsReportedAfterAMinute(int leaseSeconds) {
        try (Lease _ = hold(other)) {
            callersTimeOutFor(55, stock.leaseTime(ofSeconds(leaseSeconds)));
            assertThat(log.lines()).isEmpty();

            callersTimeOutFor(10, stock.leaseTime(ofSeconds(leaseSeconds)));
            assertThat(log.lines()).hasSize(1);
        }
    }

    @Test
    void jobsAndLeadersRaiseNoAlarm() {
        try (Lease _ = holdAsJob(engine)) {
            callersTimeOutFor(300, stock);

            assertThat(log.lines()).isEmpty();
            assertThat(diagnostics.longestHold()).isZero();
        }
    }

    @Test
    void jobOfAnotherInstanceRaisesNoAlarm() {
        try (Lease _ = holdAsJob(other)) {
            callersTimeOutFor(300, stock);

            assertThat(log.lines()).isEmpty();
        }
    }

    @Test
    void otherHolderOfAJobsLockIsReported() {
        holdAsJob(engine).close();

        assertOneWarning(engine, stock);
    }

    @Test
    void oldestLeaseAndItsThreadAreKnown() {
        try (Lease _ = engine.acquire(stock)) {
            time.pass(ofSeconds(100));
            try (Lease _ = engine.acquireAsync(order).join()) {
                assertThat(diagnostics.longestHold()).isEqualTo(ofSeconds(100));
                assertThat(diagnostics.threadsHolding("stock:7")).containsExactly(Thread.currentThread());
                assertThat(diagnostics.threadsHolding(order.name())).isEmpty();
            }
        }
    }
}
