package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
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
        backend.renewing = real -> CompletableFuture.failedFuture(new IllegalStateException("all servers are down"));
        time.pass(ofSeconds(10));
        assertThat(unconfirmed.isHeld()).isFalse();
        assertThat(renewed.isHeld()).isTrue();
        unconfirmed.close();
        renewed.close();
    }

    @Test
    void unknownRenewalIsRetried() {
        Lease lease = engine.acquireAsync(order).join();
        backend.renewing = real -> real.thenApply(
                replies -> List.of(new Renewal.Unknown(new IllegalStateException("one server is down"))));
        time.pass(ofMillis(5_100));
        backend.renewing = real -> real;
        time.pass(ofSeconds(12));
        assertThat(lease.isHeld()).isTrue();
        lease.close();
    }
}
