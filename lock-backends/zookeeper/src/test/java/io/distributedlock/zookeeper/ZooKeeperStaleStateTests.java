package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A backend does not act on what may be out of date: the data of a follower that lags, or a watch that stays silent. A
 * follower is up to date after a sync or a write of the same session, so these tests check the order of requests.
 */
class ZooKeeperStaleStateTests {

    private static final String LOCK = "a";
    private static final Duration SESSION = Duration.ofSeconds(30);

    private static LocalZooKeeper server;

    private final String namespace = UUID.randomUUID().toString();
    private final ZooKeeperSettings settings =
            new ZooKeeperSettings(server.address(), SESSION, SESSION, "/locks", namespace);
    private final ZooKeeperLockBackend one = new ZooKeeperLockBackend(settings);
    private final ZooKeeperLockBackend two = new ZooKeeperLockBackend(settings);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 2000).start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @BeforeEach
    void connect() throws Exception {
        get(two.inspect(LOCK));
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void aNoteIsReadAfterASync() throws Exception {
        List<String> requests = server.record(two.session());

        get(two.note(LOCK, 0));

        assertThat(requests).containsExactly("sync", "getData");
    }

    @Test
    void aLockIsInspectedAfterASync() throws Exception {
        List<String> requests = server.record(two.session());

        get(two.inspect(LOCK));

        assertThat(requests).containsExactly("sync", "getChildren2");
    }

    @Test
    void aForcedReleaseReadsTheQueueAfterAWrite() throws Exception {
        grant(one, claim(LOCK));
        List<String> requests = server.record(two.session());

        get(two.forceRelease(LOCK));

        assertThat(requests).startsWith("delete", "getChildren2");
    }

    @Test
    void aRepeatedClaimReadsTheQueueAfterAWrite() throws Exception {
        LockClaim claim = grant(two, claim(LOCK)).claim();
        List<String> requests = server.record(two.session());

        grant(two, claim);

        assertThat(requests).containsSubsequence("delete", "getChildren2");
    }

    @Test
    void aRepeatedClaimWhoseNodeWasDeletedHasNothingToHandOff() throws Exception {
        LockClaim repeated = grant(one, waitingClaim(LOCK)).claim();
        get(two.forceRelease(LOCK));
        LockClaim holder = grant(two, claim(LOCK)).claim();
        var _ = one.acquire(repeated);
        CompletableFuture<Optional<LockGrant>> next = waitAsSecond();

        boolean hadTheLock = release(one, repeated);

        assertWaitsFor(holder, next);
        assertThat(hadTheLock).isFalse();
    }

    /** A minHoldTime makes the engine renew the grant before the work starts, and repeat the claim if that fails. */
    @Test
    void aCallWhoseSessionEndsRightAfterItsGrantHasNothingToHandOff() throws Exception {
        try (LockEngine engine = LockEngine.builder(one).build()) {
            engine.inspect(LOCK);
            PausedSession pause = server.pause(one.session(), "create2", LocalZooKeeper.CONFIRM);
            CompletableFuture<Lease> call = engine.acquireAsync(LockRequest.of(LOCK)
                    .leaseTime(SESSION)
                    .waitTime(Duration.ofMinutes(1))
                    .minHoldTime(Duration.ofSeconds(1)));
            pause.awaitPause();
            LockClaim holder = waitingClaim(LOCK);
            CompletableFuture<Optional<LockGrant>> holding = two.acquire(holder);
            await().until(() -> get(two.inspect(LOCK)).waiters().size() == 1);
            server.endSession(one.session());
            assertThat(get(holding)).isPresent();
            CompletableFuture<Optional<LockGrant>> next = waitAsSecond();

            call.cancel(false);

            assertWaitsFor(holder, next);
        }
    }

    /** Queues a claim behind one waiter, and returns once it watches that waiter's node. */
    private CompletableFuture<Optional<LockGrant>> waitAsSecond() {
        await().until(() -> get(two.inspect(LOCK)).waiters().size() == 1);
        CompletableFuture<Optional<LockGrant>> next = two.acquire(waitingClaim(LOCK));
        String lock = "/locks/" + namespace + "/" + LOCK;
        await().until(() -> {
            List<ClaimPath> waiters = new ClaimQueue(lock, server.children(lock)).waiters();
            return waiters.size() == 2
                    && server.watchersOf(waiters.get(0).path()).contains(two.session());
        });
        return next;
    }

    private void assertWaitsFor(LockClaim holder, CompletableFuture<Optional<LockGrant>> next) throws Exception {
        // A client gets a notification before the reply that shows the change.
        await().until(() -> get(two.inspect(LOCK)).waiters().size() == 1);
        get(two.inspect(LOCK));
        assertThat(next).isNotDone();

        release(two, holder);
        assertThat(get(next)).isPresent();
    }

    @Test
    void aRenewalIsProvenByANewWrite() throws Exception {
        LockGrant grant = grant(two, claim(LOCK));
        List<String> requests = server.record(two.session());
        long before = System.nanoTime();

        Renewal.Renewed renewed =
                (Renewal.Renewed) get(two.renew(List.of(grant))).get(0);

        assertThat(requests).contains("delete");
        assertThat(renewed.validFromNanos() - before).isNotNegative();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWaiterWhoseNotificationIsLostGetsTheLockByPolling(boolean shared) throws Exception {
        LockClaim holder = grant(one, claim(LOCK)).claim();
        try (ZooKeeperLockBackend polling = new ZooKeeperLockBackend(settings, Duration.ofMillis(500))) {
            get(polling.inspect(LOCK));
            List<String> requests = server.record(polling.session());
            CompletableFuture<Optional<LockGrant>> waiting =
                    polling.acquire(shared ? waitingClaim(LOCK).shared(0) : waitingClaim(LOCK));
            // The first poll finds the lock taken, and the claim keeps waiting.
            await().until(() -> requests.contains("delete"));
            int watches = shared ? 1 : 2;
            await().until(() -> server.watches() >= watches);
            assertThat(waiting).isNotDone();

            server.dropWatches();
            release(one, holder);

            assertThat(get(waiting)).isPresent();
        }
    }

    @Test
    void aLeaseThatWasHandedOffLeavesRoomForTheLockDelay() throws Exception {
        Duration delay = Duration.ofSeconds(6);
        Duration lease = SESSION.minus(delay).multipliedBy(2).dividedBy(3);
        LockClaim holder = grant(one, claim(LOCK)).claim();
        CompletableFuture<Optional<LockGrant>> waiting =
                two.acquire(waitingClaim(LOCK).withLockDelay(delay));
        await().until(() -> get(one.inspect(LOCK)).waiters().size() == 1);

        release(one, holder);

        LockGrant grant = get(waiting).orElseThrow();
        assertThat(grant.lease()).isEqualTo(lease);
        assertThat(((Renewal.Renewed) get(two.renew(List.of(grant))).get(0)).lease())
                .isEqualTo(lease);
        release(two, grant.claim());
    }
}
