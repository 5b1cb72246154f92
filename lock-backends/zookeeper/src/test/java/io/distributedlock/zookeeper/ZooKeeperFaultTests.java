package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("faults")
class ZooKeeperFaultTests {

    private static final Duration SESSION = Duration.ofSeconds(10);

    private LocalZooKeeper server;
    private TcpProxy proxy;
    private ZooKeeperLockBackend one;
    private ZooKeeperLockBackend two;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 500).start();
        proxy = new TcpProxy(server.port());
        one = backend(proxy.address());
        two = backend(server.address());
        // Connects, and creates the parent nodes.
        LockClaim first = claim("first");
        grant(one, first);
        release(one, first);
        get(two.check());
    }

    @AfterEach
    void stop() throws Exception {
        one.close();
        two.close();
        proxy.close();
        server.close();
    }

    @Test
    void theEndOfASessionEndsAllItsLeasesAndOtherInstancesGetTheLocks() throws Exception {
        LockGrant a = grant(one, claim("a"));
        LockGrant b = grant(one, claim("b"));
        CompletableFuture<Optional<LockGrant>> waits = two.acquire(waitingClaim("a"));

        endSessionOf(one);

        assertThat(get(waits).orElseThrow().token()).isGreaterThan(a.token());
        assertThat(get(one.renew(List.of(a, b)))).containsOnly(new Renewal.NotHeld());
        assertThat(one.claims()).isZero();
        assertThat(grant(two, claim("b")).token()).isGreaterThan(b.token());
    }

    @Test
    void aShortWaitTimeIsNoDeadlineForASlowServer() throws Exception {
        proxy.delayReplies(Duration.ofMillis(300));

        assertThat(get(one.acquire(claim("a").withWaitTime(Duration.ofMillis(50)))))
                .isPresent();
    }

    @Test
    void aDisconnectedWaiterGetsTheLockThatWasReleasedMeanwhile() throws Exception {
        LockClaim holder = claim("a");
        grant(two, holder);
        proxy.delayReplies(Duration.ofMillis(200)); // the server has the watch well before the client knows
        CompletableFuture<Optional<LockGrant>> waits = one.acquire(waitingClaim("a"));
        awaitWaiter(one, "/locks/shop/a");

        proxy.goDown();
        release(two, holder);
        proxy.restore();

        assertThat(get(waits)).isPresent();
    }

    @Test
    void aCallWhoseConnectionBreaksWhileItSetsItsWatchKeepsItsPosition() throws Exception {
        LockClaim holder = claim("a");
        grant(two, holder);
        try (LockEngine engine = LockEngine.builder(one).build()) {
            proxy.delayReplies(Duration.ofMillis(500));
            CompletableFuture<Lease> waits =
                    engine.acquireAsync(LockRequest.of("a").waitTime(LockRequest.MAX_DURATION));
            awaitWatch("/locks/shop/a");
            CompletableFuture<Optional<LockGrant>> behind = two.acquire(waitingClaim("a"));

            proxy.cut();
            proxy.delayReplies(Duration.ZERO);
            release(two, holder);

            get(waits).release();
            assertThat(get(behind).orElseThrow().token())
                    .isGreaterThan(get(waits).fencingToken());
        }
    }

    @Test
    void callsWithTheLongestWaitTimeRecoverFromASilentConnection() throws Exception {
        LockClaim holder = claim("a");
        grant(two, holder);
        try (LockEngine engine = LockEngine.builder(one).build()) {
            CompletableFuture<Lease> waiting =
                    engine.acquireAsync(LockRequest.of("a").waitTime(LockRequest.MAX_DURATION));
            awaitWaiter(one, "/locks/shop/a");

            proxy.silence();
            release(two, holder);
            CompletableFuture<Lease> free =
                    engine.acquireAsync(LockRequest.of("b").waitTime(LockRequest.MAX_DURATION));

            try (Lease a = get(waiting);
                    Lease b = get(free)) {
                assertThat(List.of(a, b)).allMatch(Lease::isHeld);
            }
        }
    }

    @Test
    void aReleasedLockIsFreeAlthoughTheClientGaveUpItsSession() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(proxy.address(), "")) {
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/locks", "shop");
            LockClaim claim = claim("a");
            grant(backend, claim);
            long session = backend.session();
            proxy.goDown();
            // Curator does this by itself after a session timeout without a connection.
            client.curator().getZookeeperClient().reset();
            proxy.restore();
            await().atMost(SESSION).until(() -> backend.session() != 0);

            assertThat(release(backend, claim)).isFalse();

            grant(two, claim("a"));
            assertThat(server.sessions()).contains(session);
            backend.close();
        }
    }

    @Test
    void theClientGetsNoRequestsWithoutAConnection() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(proxy.address(), "")) {
            AtomicInteger requests = new AtomicInteger();
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.counting(requests), "/locks", "shop");
            LockClaim held = claim("a");
            grant(backend, held);
            proxy.goDown();
            await().until(() -> !client.curator().getZookeeperClient().isConnected());
            requests.set(0);

            CompletableFuture<Optional<LockGrant>> acquired = backend.acquire(waitingClaim("b"));
            CompletableFuture<Boolean> released = backend.release(held, Duration.ZERO);
            assertThatThrownBy(() -> get(acquired)).cause().hasMessageContaining("not connected to ZooKeeper");
            assertThatThrownBy(() -> get(released)).cause().hasMessageContaining("not connected to ZooKeeper");

            assertThat(requests).hasValue(0);
            proxy.restore();
            await().atMost(SESSION)
                    .untilAsserted(() -> assertThat(backend.claims()).isEqualTo(1));
            backend.close();
        }
    }

    @Test
    void aRenewalAfterTheEndOfTheSessionNeedsNoServer() throws Exception {
        LockGrant grant = grant(one, claim("a"));
        endSessionOf(one);
        server.stop();
        proxy.cut();

        assertThat(get(one.renew(List.of(grant)))).containsOnly(new Renewal.NotHeld());
    }

    @Test
    void aWaiterWhoseSessionEndsEntersTheQueueAgain() throws Exception {
        LockClaim holder = claim("a");
        grant(two, holder);
        CompletableFuture<Optional<LockGrant>> waits = one.acquire(waitingClaim("a"));
        awaitWaiter(one, "/locks/shop/a");

        endSessionOf(one);
        await().ignoreExceptions().until(() -> get(two.inspect("a")).waiters().size() == 1);
        release(two, holder);

        assertThat(get(waits)).isPresent();
    }

    @Test
    void leasesAndWaitersSurviveARestartOfTheServer() throws Exception {
        LockGrant grant = grant(one, claim("a"));
        CompletableFuture<Optional<LockGrant>> waits = two.acquire(waitingClaim("a"));
        awaitWaiter(two, "/locks/shop/a");
        long session = one.session();

        server.stop();
        proxy.cut();
        server.start();
        await().ignoreExceptions().until(() -> get(one.check()) != null);

        assertThat(one.session()).isEqualTo(session);
        assertThat(get(one.renew(List.of(grant)))).singleElement().isInstanceOf(Renewal.Renewed.class);
        assertThat(waits).isNotDone();
        release(one, grant.claim());
        assertThat(get(waits).orElseThrow().token()).isGreaterThan(grant.token());
    }

    @Test
    void aRenewalWithoutAServerFails() throws Exception {
        LockGrant grant = grant(one, claim("a"));

        server.stop();
        proxy.cut();

        assertThatThrownBy(() -> get(one.renew(List.of(grant))))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(IOException.class);
    }

    @Test
    void aLeaseCountsFromTheLatestRequestThatGotAReply() throws Exception {
        LockGrant grant = grant(one, claim("a"));
        long later = System.nanoTime();
        release(one, grant(one, claim("b")).claim());

        proxy.goDown();
        await().until(() -> !one.isConnected());

        assertThat(get(one.renew(List.of(grant))))
                .singleElement()
                .satisfies(renewal -> assertThat(((Renewal.Renewed) renewal).validFromNanos() - later)
                        .isNotNegative());
        assertThatThrownBy(() -> get(one.renew(List.of(grant)))).cause().hasMessageContaining("not connected");
    }

    @Test
    void aConnectionThatBreaksRightBeforeARenewalShortensTheLeaseByASecondAtMost() throws Exception {
        try (LockEngine engine = LockEngine.builder(one).build()) {
            // The engine's startup and cleanup requests also confirm the session.
            await().pollDelay(Duration.ofMillis(500))
                    .until(() -> server.children("/locks/shop").isEmpty());
            await().pollDelay(Duration.ofSeconds(1))
                    .until(() -> server.children("/locks/shop").isEmpty());
            long end = System.nanoTime() + Duration.ofMillis(6_500).toNanos();
            Lease lease = engine.acquire(LockRequest.of("a"));
            // The first renewal comes at least 1.7 s after the grant.
            await().pollDelay(Duration.ofMillis(1500)).until(lease::isHeld);

            proxy.goDown();

            // Counted from the grant, the lease would end after 6 s: two thirds of the session, less a margin.
            await().until(() -> {
                boolean held = lease.isHeld();
                boolean elapsed = System.nanoTime() - end >= 0;
                if (!held && !elapsed) {
                    // A lease that ends early is safe, and a stalled machine sends the last heartbeat late.
                    throw new TimeoutException("No heartbeat in time to hold the lock for 6.5 s");
                }
                return elapsed;
            });
            proxy.restore();
            lease.release();
        }
    }

    @Test
    void aGrantWhoseReplyWasLostIsFoundByTheNextAttempt() throws Exception {
        LockClaim claim = claim("a");
        proxy.loseReplies();
        CompletableFuture<Optional<LockGrant>> lost = one.acquire(claim);
        await().until(() -> server.children("/locks/shop/a").size() == 1);
        proxy.cut();
        assertThatThrownBy(() -> get(lost)).cause().hasMessageContaining("ConnectionLoss");

        Optional<LockGrant> grant =
                await().ignoreExceptions().until(() -> get(one.acquire(claim)), Optional::isPresent);

        assertThat(server.children("/locks/shop/a")).hasSize(1);
        assertThat(get(two.inspect("a")).holders())
                .singleElement()
                .satisfies(holder -> assertThat(holder.fencingToken())
                        .isEqualTo(grant.orElseThrow().token()));
        assertThat(release(one, claim)).isTrue();
    }

    @Test
    void aClientThatRepeatsTheCreateRequestLeavesOneNode() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(proxy.address(), "")) {
            ZooKeeperLockBackend retrying = new ZooKeeperLockBackend(client.curator(), "/locks", "shop");
            get(retrying.check());
            LockClaim claim = waitingClaim("a");
            proxy.loseReplies();
            CompletableFuture<Optional<LockGrant>> lost = retrying.acquire(claim);
            await().until(() -> server.children("/locks/shop/a").size() == 1);
            String first = server.children("/locks/shop/a").get(0);
            proxy.cut();

            assertThat(get(lost)).isPresent();
            assertThat(server.children("/locks/shop/a")).containsExactly(first);
            assertThat(release(retrying, claim)).isTrue();
            assertThat(server.children("/locks/shop/a")).isEmpty();
            retrying.close();
        }
    }

    @Test
    void aReleaseDeletesAGrantWhoseReplyWasLost() throws Exception {
        LockClaim claim = claim("a");
        proxy.loseReplies();
        CompletableFuture<Optional<LockGrant>> lost = one.acquire(claim);
        await().until(() -> server.children("/locks/shop/a").size() == 1);

        CompletableFuture<Boolean> withdrawn = one.release(claim, Duration.ZERO);
        assertThat(get(lost)).isEmpty();
        proxy.cut();

        assertThat(get(withRetries(withdrawn, claim, 400))).isTrue();
        grant(two, claim("a"));
        await().untilAsserted(() -> assertThat(one.claims()).isZero());
    }

    /** Retries the release as the engine does: requests fail while the client closes a broken connection. */
    private CompletableFuture<Boolean> withRetries(CompletableFuture<Boolean> release, LockClaim claim, int times) {
        return times == 0
                ? release
                : release.exceptionallyComposeAsync(
                        _ -> withRetries(one.release(claim, Duration.ZERO), claim, times - 1),
                        CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS));
    }

    @Test
    void aReleaseWhoseReplyWasLostFreesTheLock() throws Exception {
        LockClaim claim = claim("a");
        grant(one, claim);
        proxy.loseReplies();
        CompletableFuture<Boolean> lost = one.release(claim, Duration.ZERO);
        await().until(() -> server.children("/locks/shop/a").isEmpty());
        proxy.cut();

        assertThatThrownBy(() -> get(lost)).cause().hasMessageContaining("ConnectionLoss");
        await().untilAsserted(() -> assertThat(one.claims()).isZero());
    }

    @Test
    void aReleaseWithoutAServerIsDoneWhenTheServerIsBack() throws Exception {
        LockClaim claim = claim("a");
        grant(one, claim);
        server.stop();
        proxy.cut();
        CompletableFuture<Boolean> released = one.release(claim, Duration.ZERO);
        assertThatThrownBy(() -> get(released)).cause().isInstanceOf(IOException.class);

        server.start();

        await().atMost(SESSION)
                .ignoreExceptions()
                .until(() -> get(two.acquire(claim("a"))).isPresent());
        await().untilAsserted(() -> assertThat(one.claims()).isZero());
    }

    @Test
    void anUnreachableServerIsNamedInTheException() throws Exception {
        LockClaim claim = claim("a");
        proxy.goDown();
        await().until(() -> !one.isConnected());

        for (Duration wait : List.of(Duration.ZERO, Duration.ofMillis(100), Duration.ofSeconds(2))) {
            assertThatThrownBy(() -> get(one.acquire(claim.withWaitTime(wait))))
                    .cause()
                    .hasMessageContaining("not connected to ZooKeeper at " + proxy.address());
        }
        assertThatThrownBy(() -> get(one.check()))
                .cause()
                .hasMessageContaining("not connected to ZooKeeper at " + proxy.address());
        assertThat(get(one.release(claim, Duration.ZERO))).isFalse();
    }

    @Test
    void theFirstConnectionMayTakeLongerThanACallerWaits() throws Exception {
        server.stop();
        try (ZooKeeperLockBackend late = backend(server.address())) {
            CompletableFuture<BackendStatus> checked = late.check();
            CompletableFuture<Optional<LockGrant>> acquired = late.acquire(claim("a"));
            assertThatThrownBy(() -> get(late.check())).cause().hasMessageContaining("not connected");

            server.start();

            assertThat(get(checked).findings()).isEmpty();
            assertThat(get(acquired)).isPresent();
        }
    }

    @Test
    void aThousandCallersGetTheirLocksAfterAnOutageWithoutExtraRequests() throws Exception {
        // The client may need the whole connection timeout of the other tests to connect again.
        one.close();
        one = new ZooKeeperLockBackend(new ZooKeeperSettings(proxy.address(), SESSION, SESSION, "/locks", "shop"));
        release(one, grant(one, claim("first")).claim());
        proxy.goDown();
        await().until(() -> !one.isConnected());
        server.requests();
        List<CompletableFuture<Optional<LockGrant>>> callers = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            callers.add(one.acquire(waitingClaim("caller:" + i)));
        }
        proxy.restore();

        for (CompletableFuture<Optional<LockGrant>> caller : callers) {
            assertThat(get(caller)).isPresent();
        }
        assertThat(server.requests())
                .containsEntry("create2", 1000)
                .containsEntry("createContainer", 1000)
                .containsEntry("getChildren2", 1000);
    }

    @Test
    void aWaitThatEndsWithoutAServerLeavesNoNode() throws Exception {
        grant(two, claim("a"));
        CompletableFuture<Optional<LockGrant>> waits = one.acquire(claim("a").withWaitTime(Duration.ofSeconds(1)));
        awaitWaiter(one, "/locks/shop/a");
        long session = one.session();

        proxy.goDown();
        assertThatThrownBy(() -> get(waits)).cause().hasMessageContaining("not connected");
        proxy.restore();

        await().atMost(SESSION.multipliedBy(2))
                .until(() -> server.children("/locks/shop/a").size() == 1);
        assertThat(one.session()).isEqualTo(session);
    }

    @Test
    void waitersOfAClosedBackendLeaveTheQueue() throws Exception {
        grant(two, claim("a"));
        CompletableFuture<Optional<LockGrant>> waits = one.acquire(waitingClaim("a"));
        await().ignoreExceptions().until(() -> get(two.inspect("a")).waiters().size() == 1);

        one.close();

        assertThat(get(waits)).isEmpty();
        await().ignoreExceptions().until(() -> get(two.inspect("a")).waiters().size() == 0);
    }

    @Test
    void aForcedReleaseThatFailsLeavesNoClaimBehind() throws Exception {
        try (ApplicationClient owner = ApplicationClient.started(server.address(), "");
                ZooKeeperLockBackend reader = new ZooKeeperLockBackend(new ZooKeeperSettings(
                        server.address(), SESSION, Duration.ofSeconds(2), "/locks", "read-only"))) {
            owner.curator().create().withACL(ZooDefs.Ids.READ_ACL_UNSAFE).forPath("/locks/read-only");

            assertThatThrownBy(() -> get(reader.forceRelease("a"))).cause().hasMessageContaining("NoAuth");

            await().untilAsserted(() -> assertThat(reader.claims()).isZero());
        }
    }

    @Test
    void aRenewalThatIsUnderWayWhenTheBackendIsClosedFails() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(proxy.address(), "")) {
            ZooKeeperLockBackend closing = new ZooKeeperLockBackend(client.curator(), "/locks", "shop");
            LockGrant grant = grant(closing, claim("a"));
            proxy.loseReplies();
            CompletableFuture<List<Renewal>> renewal = closing.renew(List.of(grant));

            closing.close();

            assertThatThrownBy(() -> get(renewal)).cause().hasMessageContaining("was closed");
        }
    }

    @Test
    void theNodesOfZooKeeperItselfAreRefusedAsRoot() {
        assertThatThrownBy(
                        () -> new ZooKeeperSettings(server.address(), SESSION, Duration.ofSeconds(2), "/", "zookeeper"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'/locks'");
    }

    /**
     * Returns when a claim of this backend watches the holder, and has no request in flight. Such a request would fail
     * with the connection, and only the engine retries it.
     */
    private void awaitWaiter(ZooKeeperLockBackend backend, String lock) throws Exception {
        awaitWatch(lock);
        get(backend.inspect("another lock")); // replies arrive in order
    }

    /** Returns when the server has a watch on the holder. */
    private void awaitWatch(String lock) {
        String holder =
                new ClaimQueue(lock, server.children(lock)).holders().get(0).path();
        await().until(() -> !server.watchersOf(holder).isEmpty());
    }

    private void endSessionOf(ZooKeeperLockBackend backend) {
        long session = backend.session();
        server.endSession(session);
        await().until(() -> backend.session() != session && backend.session() != 0);
        await().ignoreExceptions().until(() -> get(backend.check()) != null);
    }

    private static ZooKeeperLockBackend backend(String address) {
        return new ZooKeeperLockBackend(
                new ZooKeeperSettings(address, SESSION, Duration.ofSeconds(2), "/locks", "shop"));
    }
}
