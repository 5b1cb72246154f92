package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Once work has started, more than a third of the lease time is left, so that a shorter pause cannot lose the lock. */
class ShortPauseTests extends EngineFixture {

    private final LockRequest patient = order.waitTime(ofSeconds(60));

    @ParameterizedTest
    @CsvSource({"1, 60", "15, 29", "15, 15", "15, 3", "60, 1"})
    void nextLocalCallerHasItsOwnLeaseTime(int firstSeconds, int nextSeconds) {
        Lease first = engine.acquire(order.leaseTime(ofSeconds(firstSeconds)));
        CompletableFuture<Lease> next = engine.acquireAsync(order.leaseTime(ofSeconds(nextSeconds)));
        first.close();
        assertSurvivesShortPauses(next.join(), ofSeconds(nextSeconds));
    }

    @Test
    void grantThatArrivesLateIsRenewedBeforeTheWorkStarts() {
        CompletableFuture<Lease> late = acquireWithReplyAfter(ofSeconds(10));
        assertSurvivesShortPauses(late.join(), ofSeconds(15));
    }

    @Test
    void grantThatArrivesLateIsNotUsedIfTheStoreDeniesIt() {
        backend.renewing = _ -> CompletableFuture.completedFuture(List.of(new Renewal.NotHeld()));
        CompletableFuture<Lease> late = acquireWithReplyAfter(ofSeconds(10));
        assertThat(late).isNotDone();
        backend.renewing = real -> real;
        time.pass(ofSeconds(1));
        assertSurvivesShortPauses(late.join(), ofSeconds(15));
    }

    @Test
    void grantThatArrivesLateIsUsedIfItsRenewalFails() {
        backend.renewing = _ -> CompletableFuture.failedFuture(new IllegalStateException("no reply"));
        try (Lease lease = acquireWithReplyAfter(ofSeconds(10)).getNow(null)) {
            assertThat(lease.remaining()).isEqualTo(ofMillis(3_500));
        }
    }

    @Test
    void readerDoesNotJoinAnOldGrant() {
        try (LockEngine slow =
                LockEngine.builder(backend).localHandOffTime(ofSeconds(30)).build(time.threads(), time.clock())) {
            Lease writer = other.acquire(order);
            List<CompletableFuture<Lease>> readers = List.of(
                    slow.acquireAsync(order.shared()),
                    slow.acquireAsync(order.shared()),
                    slow.acquireAsync(order.shared()));
            writer.close();
            time.pass(ofMillis(8_400));
            try (Lease late = slow.acquireAsync(order.shared()).join()) {
                assertThat(late.remaining()).isGreaterThan(ofSeconds(6));
            }
            readers.forEach(reader -> reader.join().close());
        }
    }

    @Test
    void leaseThatASessionShortensCostsNoRequest() {
        backend.session = ofSeconds(3);
        Lease first = engine.acquire(order);
        CompletableFuture<Lease> next = engine.acquireAsync(order);
        first.close();
        next.join().close();
        assertThat(backend.requests).containsExactly("acquire", "release");
    }

    private CompletableFuture<Lease> acquireWithReplyAfter(Duration delay) {
        backend.delay(time, delay);
        CompletableFuture<Lease> lease = engine.acquireAsync(patient);
        backend.delay(time, Duration.ZERO);
        time.pass(delay);
        time.pass(Duration.ZERO);
        return lease;
    }

    private void assertSurvivesShortPauses(Lease lease, Duration leaseTime) {
        try (lease) {
            for (int step = 0; step < 700; step++) {
                assertThat(lease.remaining()).as("after %d ms", 100 * step).isGreaterThan(leaseTime.dividedBy(3));
                time.pass(ofMillis(100));
            }
        }
    }
}
