package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static io.distributedlock.zookeeper.LocalZooKeeper.CONFIRM;
import static io.distributedlock.zookeeper.LocalZooKeeper.DELETE_IDLE;
import static io.distributedlock.zookeeper.LocalZooKeeper.TOUCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooDefs.Perms;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The number of requests per lock, and that so few requests are safe. */
class ZooKeeperRequestTests {

    private static final String LOCK = "busy";

    private static LocalZooKeeper server;

    private final String namespace = UUID.randomUUID().toString();
    private final String base = "/locks/" + namespace;
    private final ZooKeeperLockBackend one = backend();
    private final ZooKeeperLockBackend two = backend();
    private final ZooKeeperLockBackend three = backend();
    private final List<ZooKeeperLockBackend> all = List.of(one, two, three);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 1000).start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @AfterEach
    void close() {
        all.forEach(ZooKeeperLockBackend::close);
    }

    @Test
    @Tag("timing")
    void anUncontendedLockCostsThreeRequestsInTwoRoundTrips() throws Exception {
        release(one, grant(one, claim(LOCK)).claim());
        server.requests();

        for (int i = 0; i < 10; i++) {
            release(one, grant(one, claim(LOCK)).claim());
        }

        assertThat(server.foregroundRequests()).isEqualTo(Map.of("create2", 10, "getChildren2", 10, "delete", 10));
    }

    @Test
    @Tag("timing")
    void aNewNameCostsOneMoreRequestAndNoFurtherRoundTrip() throws Exception {
        release(one, grant(one, claim("another")).claim());
        await().untilAsserted(() -> assertThat(server.children(base)).isEmpty());
        server.requests();

        LockClaim claim = claim(LOCK);
        grant(one, claim);
        assertThat(server.foregroundRequests())
                .isEqualTo(Map.of("createContainer", 1, "create2", 1, "getChildren2", 1));
        release(one, claim);

        await().untilAsserted(() -> assertThat(server.children(base)).isEmpty());
        Map<String, Integer> requests = server.requests();
        requests.remove(CONFIRM);
        requests.remove(TOUCH);
        assertThat(requests).isEqualTo(Map.of("delete", 1, DELETE_IDLE, 1));
    }

    @Test
    void aLockNodeThatWasDeletedMeanwhileIsCreatedAgain() throws Exception {
        release(one, grant(one, claim(LOCK)).claim());
        try (ApplicationClient client = ApplicationClient.started(server.address(), "")) {
            // Quietly, because the backend deletes it too, and may have been faster.
            client.curator().delete().quietly().forPath(base + "/" + LOCK);
        }

        assertThat(release(one, grant(one, claim(LOCK)).claim())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 24})
    @Tag("timing")
    void aHandOffCostsFiveRequestsForAnyNumberOfWaiters(int waiters) throws Exception {
        for (ZooKeeperLockBackend backend : all) {
            get(backend.inspect(LOCK));
        }
        LockClaim holder = claim(LOCK);
        long last = grant(one, holder).token();
        server.requests();

        List<Waiting> queue = queue(waiters);

        Map<String, Integer> requests = server.foregroundRequests();
        // Each instance creates the lock's node once, whether it exists or not.
        assertThat(requests.getOrDefault("createContainer", 0)).isLessThan(all.size());
        requests.remove("createContainer");
        // Each waiter watches its own node, too: an administrator may delete it.
        assertThat(requests).isEqualTo(Map.of("create2", waiters, "getChildren2", waiters, "getData", 2 * waiters));
        release(one, holder);
        for (Waiting waiting : queue) {
            long token = waiting.token();
            assertThat(token).isGreaterThan(last);
            last = token;
            assertThat(waiting.release()).isTrue();
        }
        assertThat(server.foregroundRequests()).isEqualTo(Map.of("delete", 1, "multi", waiters));
    }

    @Test
    @Tag("timing")
    void heldLocksTogetherCostOneRequestInATenthOfTheSession() throws Exception {
        Duration session = Duration.ofSeconds(2);
        try (ZooKeeperLockBackend holder = new ZooKeeperLockBackend(
                new ZooKeeperSettings(server.address(), session, session, "/locks", namespace))) {
            List<LockClaim> held = List.of(claim("a"), claim("b"), claim("c"));
            for (LockClaim claim : held) {
                grant(holder, claim);
            }
            server.requests();
            long start = System.nanoTime();

            await().pollDelay(Duration.ofMillis(700)).until(() -> true);

            Map<String, Integer> requests = server.requests();
            long tenths = (System.nanoTime() - start) / (session.toNanos() / 10);
            assertThat(requests).containsOnlyKeys(CONFIRM);
            assertThat(requests.get(CONFIRM)).isBetween(1, (int) tenths + 1);

            for (LockClaim claim : held) {
                release(holder, claim);
            }
            server.requests();
            long idleSince = System.nanoTime();
            await().pollDelay(Duration.ofMillis(500)).until(() -> true);
            Map<String, Integer> idle = server.requests();
            long idleTenths = (System.nanoTime() - idleSince) / (session.toNanos() / 10);
            assertThat(idle.keySet()).isSubsetOf(DELETE_IDLE, TOUCH);
            assertThat(idle.get(TOUCH)).isBetween(1, (int) idleTenths + 1);
        }
    }

    @Test
    @Tag("timing")
    void anInstanceThatHasOnlyReadKeepsInContactSoThatItsFirstLeaseIsNotShortened() throws Exception {
        Duration session = Duration.ofSeconds(2);
        try (ZooKeeperLockBackend idle = new ZooKeeperLockBackend(
                new ZooKeeperSettings(server.address(), session, session, "/locks", namespace))) {
            get(idle.inspect(LOCK));
            await().pollDelay(session.dividedBy(2)).until(() -> true);
            long before = System.nanoTime();

            LockGrant grant = grant(idle, claim(LOCK).withLeaseTime(Duration.ofMillis(1_100)));

            assertThat(grant.validFromNanos() - before).isNotNegative();
        }
    }

    /** A follower would accept the second claim just the same, although the leader is about to expire the session. */
    @Test
    @Tag("timing")
    void aLeaseThatBeginsAfterASilenceEndsBeforeTheSessionCanUntilContactIsRestored() throws Exception {
        Duration session = Duration.ofSeconds(6);
        try (ZooKeeperLockBackend silent = new ZooKeeperLockBackend(
                new ZooKeeperSettings(server.address(), session, session, "/locks", namespace))) {
            release(silent, grant(silent, claim(LOCK)).claim());
            List<String> sent = server.record(silent.session());
            PausedSession pause = server.pause(silent.session(), "create2");
            silent.acquire(claim("first"));
            pause.awaitPause();
            long earliestExpiry = System.nanoTime() + session.toNanos();
            await().pollDelay(Duration.ofMillis(2_200)).until(() -> true);
            long before = System.nanoTime();
            CompletableFuture<Optional<LockGrant>> second = silent.acquire(claim("second"));
            await().until(() -> Collections.frequency(sent, "create2") == 2);

            pause.resume();

            LockGrant grant = get(second).orElseThrow();
            assertThat(grant.validFromNanos() + grant.lease().toNanos() - earliestExpiry)
                    .isNotPositive();
            await().until(() -> get(silent.renew(List.of(grant))).get(0) instanceof Renewal.Renewed renewed
                    && renewed.validFromNanos() - before > 0);
        }
    }

    @Test
    @Tag("timing")
    void aLeaseThatBeginsLongAfterTheLastProofOfTheSessionGetsANewProof() throws Exception {
        LockClaim holder = claim(LOCK);
        grant(one, holder);
        Waiting waiting = enter(two, waitingClaim(LOCK).withLeaseTime(Duration.ofMillis(300)));
        await().pollDelay(Duration.ofMillis(150)).until(() -> true);
        server.requests();
        long before = System.nanoTime();

        release(one, holder);

        assertThat(get(waiting.result()).orElseThrow().validFromNanos() - before)
                .isNotNegative();
        Map<String, Integer> requests = server.requests();
        requests.remove(DELETE_IDLE);
        requests.remove(TOUCH);
        assertThat(requests).containsOnlyKeys("delete", CONFIRM).containsEntry("delete", 1);
        // On a slow machine, the first holder sends a heartbeat, too.
        assertThat(requests.get(CONFIRM)).isBetween(1, 2);
    }

    @Test
    @Tag("timing")
    void aWaiterThatLeavesCostsTheNextOneRead() throws Exception {
        LockClaim holder = claim(LOCK);
        grant(one, holder);
        List<Waiting> queue = queue(4);
        server.requests();

        assertThat(queue.get(2).release()).isFalse();

        await().until(() -> watches(queue.get(3), path(queue.get(1))));
        assertThat(server.foregroundRequests()).isEqualTo(Map.of("delete", 1, "getData", 1, "checkWatches", 1));
        assertThat(queue.get(3).result()).isNotDone();
        release(one, holder);
        queue.get(0).token();
        queue.get(0).release();
        queue.get(1).token();
        assertThat(queue.get(3).result()).isNotDone();
        queue.get(1).release();
        queue.get(3).token();
    }

    @Test
    void waitersThatLeaveTogetherDoNotLetTheNextOnePassTheHolder() throws Exception {
        LockClaim holder = claim(LOCK);
        grant(one, holder);
        List<Waiting> queue = queue(6);

        List<CompletableFuture<Boolean>> left = queue.subList(0, 5).stream()
                .map(waiting -> waiting.backend().release(waiting.claim(), Duration.ZERO))
                .toList();
        for (CompletableFuture<Boolean> leaving : left) {
            assertThat(get(leaving)).isFalse();
        }

        await().until(() -> watches(queue.get(5), path(holder)));
        assertThat(queue.get(5).result()).isNotDone();
        release(one, holder);
        queue.get(5).token();
    }

    @Test
    void aDeadWaiterIsNotTakenForAHolderThatReleasedTheLock() throws Exception {
        LockClaim holder = claim(LOCK);
        grant(one, holder);
        List<Waiting> queue = List.of(enter(two), enter(three));

        two.close();

        await().until(() -> watches(queue.get(1), path(holder)));
        assertThat(queue.get(1).result()).isNotDone();
        release(one, holder);
        queue.get(1).token();
    }

    @Test
    void theLockOfADeadHolderPassesToTheNextWaiter() throws Exception {
        LockClaim holder = claim(LOCK);
        grant(one, holder);
        Waiting second = enter(two);
        Waiting third = enter(three);
        release(one, holder);
        long token = second.token();

        two.close();

        assertThat(third.token()).isGreaterThan(token);
    }

    @Test
    void aLockIsHandedOffWithoutPermissionToWrite() throws Exception {
        try (ApplicationClient client =
                ApplicationClient.allowed(server.address(), Perms.READ | Perms.CREATE | Perms.DELETE)) {
            ZooKeeperLockBackend careful = new ZooKeeperLockBackend(client.curator(), "/locks", namespace);
            LockClaim holder = claim(LOCK);
            grant(one, holder);
            Waiting second = enter(careful);
            Waiting third = enter(two);
            release(one, holder);
            second.token();

            careful.release(second.claim(), Duration.ZERO).handle((_, _) -> null);

            third.token();
            careful.close();
        }
    }

    private List<Waiting> queue(int waiters) throws Exception {
        List<Waiting> queue = new ArrayList<>();
        for (int i = 0; i < waiters; i++) {
            queue.add(enter(all.get(i % all.size())));
        }
        return queue;
    }

    /** Returns once the new claim watches its predecessor. */
    private Waiting enter(ZooKeeperLockBackend backend) {
        return enter(backend, waitingClaim(LOCK));
    }

    private Waiting enter(ZooKeeperLockBackend backend, LockClaim claim) {
        List<String> before = inOrder();
        Waiting waiting = new Waiting(backend, claim, backend.acquire(claim));
        String last = base + "/" + LOCK + "/" + before.get(before.size() - 1);
        await().until(() -> watches(waiting, last));
        return waiting;
    }

    private List<String> inOrder() {
        return server.children(base + "/" + LOCK).stream()
                .sorted(Comparator.comparing(node -> node.substring(node.indexOf('#'))))
                .toList();
    }

    private static boolean watches(Waiting waiting, String path) {
        return server.watchersOf(path).contains(waiting.backend().session());
    }

    private String path(Waiting waiting) {
        return path(waiting.claim());
    }

    private String path(LockClaim claim) {
        String lock = base + "/" + LOCK;
        return new ClaimQueue(lock, server.children(lock))
                .of(claim.holder())
                .get(0)
                .path();
    }

    private ZooKeeperLockBackend backend() {
        return new ZooKeeperLockBackend(ZooKeeperSettings.of(server.address(), namespace));
    }

    private record Waiting(
            ZooKeeperLockBackend backend, LockClaim claim, CompletableFuture<Optional<LockGrant>> result) {

        long token() throws Exception {
            return get(result).orElseThrow().token();
        }

        boolean release() throws Exception {
            return BackendCalls.release(backend, claim);
        }
    }
}
