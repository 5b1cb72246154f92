package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * ZooKeeper refuses a request, or an administrator deletes a node. The exception names the reason after a few requests.
 */
class ZooKeeperRefusalTests {

    /** Requests for one refused claim and its release. */
    private static final int FEW = 15;

    private static LocalZooKeeper server;

    private final String namespace = UUID.randomUUID().toString();
    private final String base = "/locks/" + namespace;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 1000).start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @Test
    void thePathOfTheConnectStringIsCreated() throws Exception {
        try (ZooKeeperLockBackend backend = backend(server.address() + "/deep/" + namespace)) {
            grant(backend, claim("a"));

            assertThat(server.children("/deep/" + namespace + base)).containsExactly("a");
            assertThat(backend.description()).endsWith("/deep/" + namespace);
        }
    }

    @Test
    void aMissingPathInTheClientOfTheApplicationIsNamed() throws Exception {
        try (ApplicationClient client = ApplicationClient.started(server.address() + "/missing", "")) {
            ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/locks", namespace);

            assertRefused(backend, "create /missing");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Perms.READ | Perms.DELETE, Perms.CREATE | Perms.DELETE, Perms.DELETE})
    void aMissingPermissionIsNamed(int permissions) throws Exception {
        try (ApplicationClient owner = ApplicationClient.started(server.address(), "");
                ZooKeeperLockBackend backend = backend(server.address())) {
            owner.curator().create().creatingParentsIfNeeded().forPath(base);
            owner.curator()
                    .create()
                    .withACL(List.of(new ACL(permissions, ZooDefs.Ids.ANYONE_ID_UNSAFE)))
                    .forPath(base + "/a");

            assertRefused(backend, "NoAuth for " + base + "/a");
        }
    }

    @Test
    void accessRulesOutliveTheLocks() throws Exception {
        try (ZooKeeperLockBackend backend = backend(server.address());
                ApplicationClient owner = ApplicationClient.started(server.address(), "")) {
            LockClaim holder = claim("a");
            grant(backend, holder);
            List<ACL> rules = List.of(new ACL(Perms.ALL & ~Perms.ADMIN, ZooDefs.Ids.ANYONE_ID_UNSAFE));
            for (String parent : List.of("/locks", base)) {
                owner.curator().setACL().withACL(rules).forPath(parent);
            }

            release(backend, holder);
            await().until(() -> {
                server.deleteEmptyContainers();
                return server.children(base).isEmpty();
            });
            server.deleteEmptyContainers();
            server.deleteEmptyContainers();
            grant(backend, claim("a"));

            for (String parent : List.of("/locks", base)) {
                assertThat(owner.curator().getACL().forPath(parent)).isEqualTo(rules);
            }
        }
    }

    @Test
    void aWaiterWhoseNodeWasDeletedEntersTheQueueAgain() throws Exception {
        try (ZooKeeperLockBackend one = backend(server.address());
                ZooKeeperLockBackend two = backend(server.address());
                ZooKeeperLockBackend three = backend(server.address());
                ApplicationClient administrator = ApplicationClient.started(server.address(), "")) {
            LockClaim holder = claim("a");
            grant(one, holder);
            LockClaim deleted = waitingClaim("a");
            CompletableFuture<Optional<LockGrant>> second = two.acquire(deleted);
            await().until(() -> get(one.inspect("a")).waiters().size() == 1);
            CompletableFuture<Optional<LockGrant>> third = three.acquire(waitingClaim("a"));
            await().until(() -> get(one.inspect("a")).waiters().size() == 2);

            administrator
                    .curator()
                    .delete()
                    .forPath(new ClaimQueue(base + "/a", server.children(base + "/a"))
                            .of(deleted.holder())
                            .get(0)
                            .path());
            release(one, holder);

            LockGrant next = get(third).orElseThrow();
            await().until(() -> get(one.inspect("a")).waiters().size() == 1);
            assertThat(second).isNotDone();
            release(three, next.claim());
            assertThat(get(second).orElseThrow().token()).isGreaterThan(next.token());
        }
    }

    private static void assertRefused(ZooKeeperLockBackend backend, String reason) throws Exception {
        get(backend.inspect("unknown"));
        server.requests();
        LockClaim claim = waitingClaim("a");
        CompletableFuture<Optional<LockGrant>> refused = backend.acquire(claim);
        assertThatThrownBy(() -> get(refused)).cause().hasMessageContaining(reason);
        get(backend.release(claim, Duration.ZERO));

        assertThat(backend.claims()).isZero();
        Map<String, Integer> requests = server.requests();
        requests.remove(LocalZooKeeper.TOUCH);
        assertThat(requests.values().stream().mapToInt(Integer::intValue).sum()).isLessThan(FEW);
    }

    private ZooKeeperLockBackend backend(String address) {
        return new ZooKeeperLockBackend(ZooKeeperSettings.of(address, namespace));
    }
}
