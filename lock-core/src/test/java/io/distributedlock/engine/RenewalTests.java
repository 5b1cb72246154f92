package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.Renewal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RenewalTests extends EngineFixture {

    @Test
    void renewalsAreSentInBatchesOfAtMostTwoHundred() {
        List<Lease> leases = IntStream.range(0, 500)
                .mapToObj(i -> engine.acquireAsync(LockRequest.of("n" + i)).join())
                .toList();
        time.pass(ofMillis(5_100));
        assertThat(backend.renewals)
                .hasSize(3)
                .allSatisfy(batch -> assertThat(batch).hasSizeLessThanOrEqualTo(200));
        assertThat(backend.renewals.stream().mapToInt(List::size).sum()).isEqualTo(500);
        leases.forEach(Lease::close);
    }

    /** Sentinel needs 30 s to notice that a primary has failed. */
    @Test
    void defaultLeaseOutlastsAFailoverThatBeginsJustBeforeARenewal() {
        LockEngine defaults = LockEngine.builder(backend).build(time.threads(), time.clock());
        try (Lease lease = defaults.acquire(LockRequest.of("report"))) {
            time.pass(ofMillis(14_900));
            backend.line = SwitchableBackend.Line.DOWN;
            time.pass(ofSeconds(33));
            backend.line = SwitchableBackend.Line.UP;
            time.pass(ofSeconds(60));

            assertThat(lease.isHeld()).isTrue();
        }
    }

    @Test
    void unknownRenewalDoesNotAffectOthersOfItsBatch() {
        Lease unconfirmed = engine.acquireAsync(LockRequest.of("silent").leaseTime(ofSeconds(15)))
                .join();
        Lease renewed = engine.acquireAsync(LockRequest.of("answered").leaseTime(ofSeconds(15)))
                .join();
        backend.renewing = real -> real.thenApply(replies ->
                List.of(new Renewal.Unknown(new IllegalStateException("one server is down")), replies.get(1)));
        time.pass(ofMillis(5_100));
        assertThat(backend.renewals.get(0)).hasSize(2);
        backend.renewing = _ -> CompletableFuture.failedFuture(new IllegalStateException("all servers are down"));
        time.pass(ofSeconds(10));
        assertThat(unconfirmed.isHeld()).isFalse();
        assertThat(renewed.isHeld()).isTrue();
        unconfirmed.close();
        renewed.close();
    }

    @Test
    void unknownRenewalIsRetried() {
        Lease lease = engine.acquireAsync(order).join();
        backend.renewing = real ->
                real.thenApply(_ -> List.of(new Renewal.Unknown(new IllegalStateException("one server is down"))));
        time.pass(ofMillis(5_100));
        backend.renewing = real -> real;
        time.pass(ofSeconds(12));
        assertThat(lease.isHeld()).isTrue();
        lease.close();
    }

    @Test
    void lossNamesTheLastRenewalError() {
        Lease lease = engine.acquireAsync(order).join();
        backend.line = SwitchableBackend.Line.DOWN;
        time.pass(ofSeconds(8));
        RuntimeException last = new IllegalStateException("keys must in same slot");
        backend.renewing = _ -> CompletableFuture.failedFuture(last);
        backend.line = SwitchableBackend.Line.UP;

        time.pass(ofSeconds(6));

        assertThatThrownBy(lease::ensureHeld)
                .isInstanceOf(LockLostException.class)
                .hasMessageEndingWith("Its last renewal in Test store at nowhere:1 failed: keys must in same slot")
                .cause()
                .isSameAs(last);
        lease.close();
    }

    @Test
    void lossDoesNotNameAnErrorBeforeASuccessfulRenewal() {
        Lease lease = engine.acquireAsync(order).join();
        backend.line = SwitchableBackend.Line.DOWN;
        time.pass(ofSeconds(6));
        backend.line = SwitchableBackend.Line.UP;
        time.pass(ofSeconds(2));

        engine.forceRelease(order.name());

        assertThatThrownBy(lease::ensureHeld).hasNoCause().hasMessageNotContaining("renewal");
        lease.close();
    }

    /** After a forward step of the store's clock, a delayed poll finds its grant expired and queues the claim again. */
    @Test
    void claimThatWasQueuedAgainIsWithdrawnWhenItsGrantIsLost() {
        for (LockRequest request : List.of(order, order.shared())) {
            Lease before = other.acquireAsync(order).join();
            CompletableFuture<Lease> first = engine.acquireAsync(request);
            CompletableFuture<Lease> second = engine.acquireAsync(request); // makes a reader's grant a shared one
            before.close();
            first.join().close();
            Lease lease = second.join();
            LockClaim claim = ((LeaseHandle) lease).lease().claim();
            store.forceRelease(order.name()).join();
            Lease rival = other.acquireAsync(order).join();
            store.acquire(claim.withWaitTime(ofSeconds(60)));
            assertThat(store.inspect(order.name()).join().waiters()).hasSize(1);

            time.pass(ofSeconds(6));

            assertThat(lease.isHeld()).isFalse();
            assertThat(store.inspect(order.name()).join().waiters()).isEmpty();
            assertThat(rival.isHeld()).isTrue();
            lease.close();
            rival.close();
        }
    }

    @Test
    void lossThatOneReaderFindsEndsTheOtherLeasesOfItsGrant() {
        Lease writer = other.acquireAsync(order).join();
        List<CompletableFuture<Lease>> waiting = IntStream.range(0, 3)
                .mapToObj(_ -> engine.acquireAsync(order.shared()))
                .toList();
        writer.close();
        List<Lease> readers = waiting.stream().map(CompletableFuture::join).toList();
        assertThat(readers.get(1).holder()).isEqualTo(readers.get(2).holder());
        store.forceRelease(order.name()).join();
        time.pass(ofSeconds(1));

        readers.get(1).close();

        assertThat(readers.get(2).isHeld()).isFalse();
        readers.forEach(Lease::close);
    }
}
