package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.shared;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.test.WatchersDebug;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZooKeeperSharedLockTests {

    private static final String LOCK = "stock";

    private static LocalZooKeeper server;

    private final String namespace = UUID.randomUUID().toString();
    private final String path = "/locks/" + namespace + "/" + LOCK;
    private TcpProxy proxy;
    private ZooKeeperLockBackend one;
    private ZooKeeperLockBackend two;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 1000).start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @BeforeEach
    void connect() throws Exception {
        proxy = new TcpProxy(server.port());
        one = new ZooKeeperLockBackend(ZooKeeperSettings.of(server.address(), namespace));
        two = new ZooKeeperLockBackend(ZooKeeperSettings.of(proxy.address(), namespace));
        get(one.check());
        get(two.check());
    }

    @AfterEach
    void close() throws Exception {
        one.close();
        two.close();
        proxy.close();
    }

    @Test
    @Tag("timing")
    void anUncontendedSharedLockCostsAsMuchAsAnExclusiveOne() throws Exception {
        release(one, grant(one, shared(LOCK)).claim());
        server.requests();

        release(one, grant(one, shared(LOCK)).claim());

        assertThat(server.foregroundRequests()).isEqualTo(Map.of("create2", 1, "getChildren2", 1, "delete", 1));
    }

    @Test
    @Tag("timing")
    void oneListingAdmitsAllReadersOfAnInstance() throws Exception {
        LockClaim writer = claim(LOCK);
        grant(one, writer);
        List<CompletableFuture<Optional<LockGrant>>> readers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            readers.add(enter(two, shared(LOCK)));
        }
        server.requests();

        release(one, writer);

        for (CompletableFuture<Optional<LockGrant>> reader : readers) {
            assertThat(get(reader)).isPresent();
        }
        assertThat(server.foregroundRequests()).isEqualTo(Map.of("delete", 1, "getChildren2", 1));
    }

    @Test
    void aReaderThatHadToWaitDoesNotHandTheLockOnWhileAnotherOneReads() throws Exception {
        LockClaim writer = claim(LOCK);
        grant(one, writer);
        LockClaim first = shared(LOCK);
        LockClaim second = shared(LOCK);
        CompletableFuture<Optional<LockGrant>> firstReads = enter(two, first);
        CompletableFuture<Optional<LockGrant>> secondReads = enter(two, second);
        CompletableFuture<Optional<LockGrant>> nextWriter = enter(one, waitingClaim(LOCK));
        release(one, writer);
        get(firstReads);
        get(secondReads);

        release(two, second);

        await().until(() -> server.watchersOf(pathOf(first)).contains(one.session()));
        assertThat(nextWriter).isNotDone();
        release(two, first);
        assertThat(get(nextWriter)).isPresent();
    }

    @Test
    void aDeadReaderKeepsWritersOutUntilTheEndOfItsSessionWhileOthersComeAndGo() throws Exception {
        LockClaim living = shared(LOCK);
        grant(one, living);
        grant(two, shared(LOCK));
        CompletableFuture<Optional<LockGrant>> writer = enter(one, waitingClaim(LOCK));
        release(one, living);
        assertThat(get(one.acquire(shared(LOCK).withWaitTime(Duration.ofMillis(50)))))
                .isEmpty();
        assertThat(writer).isNotDone();

        server.endSession(two.session());

        assertThat(get(writer)).isPresent();
    }

    @Test
    void aReaderWhoseNodeWasDeletedEntersTheQueueAgain() throws Exception {
        LockClaim writer = claim(LOCK);
        grant(one, writer);
        LockClaim reader = shared(LOCK);
        CompletableFuture<Optional<LockGrant>> reads = enter(two, reader);
        String deleted = pathOf(reader);
        try (ApplicationClient administrator = ApplicationClient.started(server.address(), "")) {
            administrator.curator().delete().forPath(deleted);
        }

        await().until(() -> server.children(path).size() == 2);
        assertThat(pathOf(reader)).isNotEqualTo(deleted);
        release(one, writer);
        assertThat(get(reads)).isPresent();
    }

    @Test
    void aReaderWhoseSessionEndsEntersTheQueueAgain() throws Exception {
        LockClaim writer = claim(LOCK);
        grant(one, writer);
        CompletableFuture<Optional<LockGrant>> reads = enter(two, shared(LOCK));
        long session = two.session();

        server.endSession(session);
        await().until(() -> two.session() != session && two.session() != 0);
        await().until(() -> server.children(path).size() == 2);
        release(one, writer);

        assertThat(get(reads)).isPresent();
    }

    @Test
    void aDisconnectedReaderGetsTheLockThatWasReleasedMeanwhile() throws Exception {
        LockClaim writer = claim(LOCK);
        grant(one, writer);
        CompletableFuture<Optional<LockGrant>> reads = enter(two, shared(LOCK));

        proxy.goDown();
        release(one, writer);
        proxy.restore();

        assertThat(get(reads)).isPresent();
    }

    @Test
    void readersThatGiveUpLeaveNoWatch() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(server.address(), "")) {
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/locks", namespace);
            LockClaim writer = claim(LOCK);
            grant(one, writer);
            int before = server.watches();

            ZooKeeper handle = client.curator().getZookeeperClient().getZooKeeper();

            for (int i = 0; i < 5; i++) {
                LockClaim reader = shared(LOCK);
                CompletableFuture<Optional<LockGrant>> reads = enter(backend, reader);
                // A watch that is set after its reader has left stays until the queue's next change.
                await().until(() -> !WatchersDebug.getChildWatches(handle).isEmpty());

                get(backend.release(reader, Duration.ZERO));

                assertThat(get(reads)).isEmpty();
                await().untilAsserted(() ->
                        assertThat(WatchersDebug.getChildWatches(handle)).isEmpty());
            }

            assertThat(server.watches()).isEqualTo(before);
            backend.close();
        }
    }

    /** Returns once the claim waits. By then a reader has listed the queue twice: on entering, and with a watch. */
    private CompletableFuture<Optional<LockGrant>> enter(ZooKeeperLockBackend backend, LockClaim claim) {
        List<String> before = server.children(path);
        server.requests();
        AtomicInteger lists = new AtomicInteger();
        CompletableFuture<Optional<LockGrant>> result = backend.acquire(claim.withWaitTime(Duration.ofMinutes(1)));
        if (claim.mode() == LockMode.SHARED) {
            await().until(() -> lists.addAndGet(server.requests().getOrDefault("getChildren2", 0)) == 2);
        } else {
            await().until(() -> before.stream()
                    .anyMatch(node -> server.watchersOf(path + "/" + node).contains(backend.session())));
        }
        return result;
    }

    private String pathOf(LockClaim claim) {
        return new ClaimQueue(path, server.children(path))
                .of(claim.holder())
                .get(0)
                .path();
    }
}
