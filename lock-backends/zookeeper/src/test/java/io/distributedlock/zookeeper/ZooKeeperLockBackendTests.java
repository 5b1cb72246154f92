package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.test.WatchersDebug;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.DataTree;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZooKeeperLockBackendTests {

    private static final int BATCH = 100;

    private static LocalZooKeeper server;

    private final String namespace = UUID.randomUUID().toString();
    private final String base = "/locks/" + namespace;
    private final ZooKeeperLockBackend one =
            new ZooKeeperLockBackend(ZooKeeperSettings.of(server.address(), namespace));
    private final ZooKeeperLockBackend two =
            new ZooKeeperLockBackend(ZooKeeperSettings.of(server.address(), namespace));

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 2000).start(); // the default tick
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    @Tag("faults")
    void tenThousandNamesLeaveNoNodeAndNoMemory() throws Exception {
        for (int batch = 0; batch < 10_000; batch += BATCH) {
            List<CompletableFuture<Boolean>> done = new ArrayList<>();
            for (int i = batch; i < batch + BATCH; i++) {
                LockClaim claim = claim("order:" + i);
                done.add(one.acquire(claim).thenCompose(_ -> one.release(claim, Duration.ZERO)));
            }
            for (CompletableFuture<Boolean> released : done) {
                assertThat(get(released)).isTrue();
            }
        }

        // On a slow machine, the periodic cleanup has run meanwhile, and keeps its lock for minutes.
        await().untilAsserted(() -> {
            List<String> nodes = server.children(base);
            assertThat(nodes).isSubsetOf(LocalZooKeeper.CLEANUP_NODE);
            assertThat(one.claims()).isLessThanOrEqualTo(nodes.size());
        });
    }

    @Test
    void aLongLeaseIsCappedAtTwoThirdsOfTheSession() throws Exception {
        assertThat(grant(one, claim("long")).lease()).isEqualTo(Duration.ofSeconds(20));
    }

    @Test
    void aShortLeaseIsNotCapped() throws Exception {
        LockGrant grant = grant(one, claim("short").withLeaseTime(Duration.ofMillis(100)));

        assertThat(grant.lease()).isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void aRangeOfTokensLeavesRoomForTheForcedRelease() throws Exception {
        LockGrant grant = grant(one, claim("range").withTokens(1000));

        assertThat(grant.tokens()).isEqualTo(63);
        assertThat(grant.token() % 64).isZero();
        assertThat(get(two.forceRelease("range"))).isEqualTo(grant.token() + 63);
    }

    @Test
    void tokensGrowWhenTheNodeOfTheLockWasRemovedInBetween() throws Exception {
        LockClaim first = claim("reaped");
        LockGrant before = grant(one, first);
        release(one, first);
        await().untilAsserted(() -> assertThat(server.children(base)).doesNotContain("reaped"));

        LockGrant after = grant(two, claim("reaped"));

        assertThat(server.children(base + "/reaped")).singleElement().asString().endsWith("#0000000000");
        assertThat(after.token()).isGreaterThan(before.token());
    }

    @Test
    void aReleaseLeavesNothingInAnyPhaseOfAClaim() throws Exception {
        LockClaim holder = claim("phases");
        grant(one, holder);
        LockClaim atOnce = waitingClaim("phases");
        CompletableFuture<Optional<LockGrant>> sent = two.acquire(atOnce);
        assertThat(release(two, atOnce)).isFalse();
        assertThat(get(sent)).isEmpty();
        LockClaim waiting = waitingClaim("phases");
        CompletableFuture<Optional<LockGrant>> waits = two.acquire(waiting);
        await().until(() -> server.watches() > 0);
        assertThat(release(two, waiting)).isFalse();
        assertThat(get(waits)).isEmpty();
        assertThat(get(two.acquire(claim("phases").withWaitTime(Duration.ofMillis(200)))))
                .isEmpty();

        assertThat(server.children(base + "/phases"))
                .singleElement()
                .asString()
                .startsWith(HolderId.write(holder.holder()));
        release(one, holder);
        await().untilAsserted(() -> assertThat(server.children(base)).doesNotContain("phases"));
        assertThat(one.claims() + two.claims()).isZero();
    }

    @Test
    void waitersThatGiveUpLeaveNoWatchInTheClientAndAtMostOneInTheServer() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(server.address(), "")) {
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/locks", namespace);
            LockClaim holder = claim("watched");
            grant(one, holder);
            get(backend.check());
            int before = server.watches();

            for (int i = 0; i < 10; i++) {
                assertThat(get(backend.acquire(claim("watched").withWaitTime(Duration.ofMillis(100)))))
                        .isEmpty();
            }

            ZooKeeper handle = client.curator().getZookeeperClient().getZooKeeper();
            await().untilAsserted(() ->
                    assertThat(WatchersDebug.getDataWatches(handle)).isEmpty());
            assertThat(server.watches()).isLessThanOrEqualTo(before + 1);
            release(one, holder);
            await().untilAsserted(() -> assertThat(server.watches()).isLessThanOrEqualTo(before));
            backend.close();
        }
    }

    @Test
    void aRenewedLeaseLeavesNoWatchWhenItIsReleased() throws Exception {
        LockClaim claim = claim("renewed");
        LockGrant grant = grant(one, claim);
        int before = server.watches();
        get(one.renew(List.of(grant)));
        get(one.renew(List.of(grant)));
        assertThat(server.watches()).isEqualTo(before + 1);

        release(one, claim);

        await().untilAsserted(() -> assertThat(server.watches()).isEqualTo(before));
    }

    @Test
    @Tag("timing")
    void renewalsCostOneRequestForAllLeases() throws Exception {
        List<LockGrant> grants = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            grants.add(grant(one, claim("many:" + i)));
        }
        get(one.renew(grants));
        server.requests();

        assertThat(get(one.renew(grants))).hasSize(50).allMatch(Renewal.Renewed.class::isInstance);

        Map<String, Integer> requests = server.requests();
        requests.remove(LocalZooKeeper.TOUCH);
        assertThat(requests).isEqualTo(Map.of(LocalZooKeeper.CONFIRM, 1));
    }

    @Test
    void anInspectionShowsTheHolderItsTokenAndTheTimeOfTheGrant() throws Exception {
        Instant before = Instant.now().minusSeconds(30);
        LockGrant grant = grant(one, claim("seen"));
        CompletableFuture<Optional<LockGrant>> waits = two.acquire(waitingClaim("seen"));
        await().untilAsserted(
                        () -> assertThat(get(one.inspect("seen")).waiters()).hasSize(1));

        LockInfo.Holder holder = get(two.inspect("seen")).holders().get(0);

        assertThat(holder.info()).isEqualTo(BackendCalls.WHO);
        assertThat(holder.since()).isBetween(before, Instant.now().plusSeconds(5));
        assertThat(holder.fencingToken()).isEqualTo(grant.token());
        assertThat(waits).isNotDone();
    }

    @Test
    @Tag("timing")
    void aHealthCheckShowsTheNegotiatedSessionAndWhatIsWrongWithIt(@TempDir Path directory) throws Exception {
        assertThat(get(one.check()).deadHolderForgottenAfter()).isEqualTo(Duration.ofSeconds(30));
        assertThat(get(one.check()).findings()).isEmpty();
        try (LocalZooKeeper quick = new LocalZooKeeper(directory, 1000).start();
                ZooKeeperLockBackend hasty = withSession(quick, Duration.ofSeconds(1));
                ZooKeeperLockBackend lazy = withSession(server, Duration.ofMinutes(10))) {
            assertThat(get(hasty.check()).findings())
                    .hasSize(2)
                    .anyMatch(finding -> finding.contains("of 1s") && finding.contains("minSessionTimeout"))
                    .anyMatch(finding -> finding.contains("of 2s is short"));
            assertThat(get(lazy.check()).findings())
                    .singleElement()
                    .asString()
                    .contains("of 10m ", "granted 40s", "maxSessionTimeout");
        }
    }

    @Test
    void theClientOfTheApplicationIsUsedWithItsNamespaceAndNotClosed() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(server.address(), "shop")) {
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/", "a/b");
            LockClaim claim = claim("x/y");
            grant(backend, claim);

            assertThat(server.children("/shop/a%2Fb")).containsExactly("x%2Fy");
            assertThat(release(backend, claim)).isTrue();
            backend.close();
            assertThat(client.curator().checkExists().forPath("/a%2Fb")).isNotNull();
            assertThatThrownBy(() -> get(backend.acquire(claim))).cause().hasMessageContaining("is closed");
        }
    }

    @Test
    void theClientOfTheApplicationMayBeStartedLater() throws Exception {
        try (ApplicationClient client = ApplicationClient.latent(server.address())) {
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/locks", namespace);
            LockClaim claim = claim("early");

            assertThatThrownBy(() -> get(backend.acquire(claim)))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("not started yet");
            client.curator().start();
            grant(backend, claim);
            backend.close();
        }
    }

    @Test
    void foreignNodesBelowALockAreIgnored() throws Exception {
        DataTree tree = server.tree();
        LockClaim claim = claim("alone");
        grant(one, claim);
        tree.getNode(base + "/alone").addChild("a-foreign-node");

        assertThat(get(two.inspect("alone")).holders()).hasSize(1);
        assertThat(get(two.inspect("alone")).waiters()).isEmpty();
        tree.getNode(base + "/alone").removeChild("a-foreign-node");
    }

    private ZooKeeperLockBackend withSession(LocalZooKeeper at, Duration timeout) {
        return new ZooKeeperLockBackend(new ZooKeeperSettings(
                at.address(), timeout, Duration.ofSeconds(20), ZooKeeperSettings.DEFAULT_ROOT, namespace));
    }
}
