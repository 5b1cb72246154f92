package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.ZooKeeperEnsembleExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader that is partitioned from its followers and has not noticed yet. */
@Tag("topologies")
class ZooKeeperLeaderTests {

    private static final Duration SESSION = Duration.ofSeconds(3);

    @RegisterExtension
    static final ZooKeeperEnsembleExtension ensemble = new ZooKeeperEnsembleExtension(3);

    @Test
    void aLeaseEndsBeforeItsSessionAlsoAtALeaderThatIsPartitioned() throws Exception {
        awaitEnsemble();
        int leader = ensemble.leader().orElseThrow();
        try (ZooKeeperLockBackend one = backend(ensemble.connectString(leader));
                ZooKeeperLockBackend two = backend(ensemble.connectString((leader + 1) % 3))) {
            awaitReply(one);
            awaitReply(two);
            LockGrant held = grant(one, claim("order"));
            AtomicLong end = new AtomicLong(held.validFromNanos() + held.lease().toNanos());
            CompletableFuture<LockGrant> next = acquire(two, waitingClaim("order"));
            await().ignoreExceptions()
                    .until(() -> get(one.inspect("order")).waiters().size() == 1);

            ensemble.isolate(leader);

            await().pollInterval(SESSION.dividedBy(20))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> {
                        var _ = one.renew(List.of(held)).thenAccept(renewals -> prolong(end, renewals.get(0)));
                        return next.isDone();
                    });
            assertThat(end.get() - System.nanoTime()).isNegative();
        }
    }

    private static void awaitEnsemble() {
        try (ZooKeeperLockBackend any = backend(ensemble.connectString())) {
            awaitReply(any);
        }
    }

    private static void awaitReply(ZooKeeperLockBackend backend) {
        await().ignoreExceptions().until(() -> get(backend.check()) != null);
    }

    /** Retries when the connection breaks, as the engine does. */
    private static CompletableFuture<LockGrant> acquire(ZooKeeperLockBackend backend, LockClaim claim) {
        return backend.acquire(claim)
                .thenApply(Optional::orElseThrow)
                .exceptionallyComposeAsync(_ -> acquire(backend, claim));
    }

    private static void prolong(AtomicLong end, Renewal renewal) {
        if (renewal instanceof Renewal.Renewed renewed) {
            end.set(renewed.validFromNanos() + renewed.lease().toNanos());
        }
    }

    private static ZooKeeperLockBackend backend(String address) {
        return new ZooKeeperLockBackend(new ZooKeeperSettings(address, SESSION, SESSION, "/locks", "shop"));
    }
}
