package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.internal.lease.EngineWiring.Deferrable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A commit or a release finds out that the store lacks a lock. */
@Isolated("captures the log")
class ConfirmationTests extends EngineFixture {

    @RegisterExtension
    final CapturedLog log = new CapturedLog();

    private static List<Deferrable> confirm(Lease... leases) {
        List<Deferrable> all = Stream.of(leases).map(Deferrable.class::cast).toList();
        return all.getFirst().confirm(all);
    }

    @Test
    void grantAndConfirmationAreTrustedFor100Milliseconds() {
        try (Lease lease = engine.acquire(order)) {
            for (int i = 0; i < 1_010; i++) {
                time.pass(ofMillis(1));
                confirm(lease);
            }

            assertThat(backend.renewals).hasSize(10);
        }
    }

    @Test
    void oneRequestCoversTheOpenLeasesOfItsEngineButNoSemaphore() {
        try (Lease lease = engine.acquire(order);
                Lease reentry = engine.acquire(order);
                Lease read = engine.acquire(LockRequest.of("read").shared());
                Lease permit = engine.acquire(LockRequest.of("permit").permits(1));
                Lease foreign = other.acquire(LockRequest.of("foreign"))) {
            Lease closed = engine.acquire(LockRequest.of("closed"));
            closed.close();
            time.pass(ofMillis(101));
            store.forceRelease("read");

            assertThat(confirm(lease, reentry, read, permit, foreign, closed)).containsExactly((Deferrable) foreign);

            assertThat(backend.renewals)
                    .singleElement()
                    .satisfies(grants -> assertThat(grants)
                            .extracting(grant -> grant.claim().name())
                            .containsExactly("order:42", "read"));
            assertThat(List.of(lease, read, permit)).extracting(Lease::isHeld).containsExactly(true, false, true);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNRESPONSIVE"})
    void storeWithoutAReplyLosesNothingAndIsNotAskedForTenSeconds(Line line) {
        try (Lease lease = engine.acquire(order.leaseTime(ofSeconds(60)))) {
            time.pass(ofMillis(101));
            backend.line = line;
            confirm(lease);
            backend.line = Line.UP;
            time.pass(ofMillis(9_999));
            backend.renewals.clear();

            confirm(lease);
            assertThat(backend.renewals).isEmpty();
            assertThat(lease.isHeld()).isTrue();

            time.pass(ofMillis(1));
            store.forceRelease(order.name());
            confirm(lease);
            assertThat(lease.isHeld()).isFalse();
        }
    }

    @Test
    void commitDoesNotRelyOnAConfirmationThatIsUnanswered() {
        try (Lease lease = engine.acquire(order)) {
            time.pass(ofMillis(101));
            store.forceRelease(order.name());
            List<Boolean> heldAtSecondCommit = new ArrayList<>();
            backend.renewing = first -> {
                backend.renewing = second -> second;
                confirm(lease);
                heldAtSecondCommit.add(lease.isHeld());
                return first;
            };

            confirm(lease);

            assertThat(heldAtSecondCommit).containsExactly(false);
        }
    }

    @Test
    void releaseThatFindsNothingWarnsOnce() {
        Lease lease = engine.acquire(order);
        store.forceRelease(order.name());

        assertThat(lease.release()).isEqualTo(ReleaseOutcome.ALREADY_LOST);

        time.pass(ofSeconds(20));
        assertThat(log.lines())
                .filteredOn(line -> line.contains("was lost"))
                .singleElement()
                .asString()
                .startsWith("Lock 'order:42' (fencing token " + lease.fencingToken());
    }

    @Test
    void repeatedReleaseWhoseFirstReplyWasLostReportsNoLoss() {
        Lease lease = engine.acquire(order);
        backend.line = Line.REPLIES_LOST;
        CompletableFuture<ReleaseOutcome> outcome = lease.releaseAsync().toCompletableFuture();
        backend.line = Line.UP;

        time.pass(ofSeconds(1));

        assertThat(outcome).isCompletedWithValue(ReleaseOutcome.UNKNOWN);
        assertThat(log.lines()).noneMatch(line -> line.contains("was lost"));
    }
}
