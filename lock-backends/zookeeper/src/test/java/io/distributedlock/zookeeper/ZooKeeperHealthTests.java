package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.spi.BackendStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A health check succeeds only where a lock can be acquired and released. */
class ZooKeeperHealthTests {

    private static LocalZooKeeper server;

    private final String namespace = UUID.randomUUID().toString();
    private final String base = "/locks/" + namespace;
    private final ZooKeeperLockBackend backend = backend();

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
        server.fill(false);
        backend.close();
    }

    @Test
    @Tag("timing")
    void aHealthCheckAcquiresADedicatedLockAndLeavesNothingBehind() throws Exception {
        grant(backend, claim("a"));
        server.requests();

        assertThat(get(backend.check()).findings()).isEmpty();

        assertThat(server.foregroundRequests())
                .isEqualTo(Map.of("sync", 1, "createContainer", 1, "create2", 1, "getChildren2", 1, "delete", 1));
        await().untilAsserted(() -> assertThat(server.children(base)).containsExactly("a"));
        assertThat(backend.claims()).isEqualTo(1);
    }

    /** Holds no other lock, so no heartbeat sends a confirmation. */
    @Test
    @Tag("timing")
    void aHealthCheckSendsNoSessionConfirmation() throws Exception {
        get(backend.check());
        server.requests();

        get(backend.check());

        assertThat(server.requests()).containsKey("create2").doesNotContainKey(LocalZooKeeper.CONFIRM);
    }

    @Test
    @Tag("timing")
    void healthChecksDoNotDisturbEachOther() throws Exception {
        try (ZooKeeperLockBackend other = backend()) {
            List<CompletableFuture<BackendStatus>> checks = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                checks.add(backend.check());
                checks.add(other.check());
            }
            for (CompletableFuture<BackendStatus> check : checks) {
                assertThat(get(check).findings()).isEmpty();
            }
        }
    }

    @Test
    void aQuotaThatIsUsedUpIsNamed() {
        server.fill(true);

        assertThatThrownBy(() -> get(backend.check())).cause().hasMessageContainingAll("Quota", "setquota");
    }

    @Test
    void aMissingPermissionToCreateIsNamed() throws Exception {
        try (ApplicationClient owner = ApplicationClient.started(server.address(), "")) {
            owner.curator()
                    .create()
                    .creatingParentsIfNeeded()
                    .withACL(ZooDefs.Ids.READ_ACL_UNSAFE)
                    .forPath(base);
        }

        assertThatThrownBy(() -> get(backend.check()))
                .cause()
                .hasMessageContainingAll("NoAuth for " + base, "create, read and delete", "setAcl");
    }

    @Test
    @Tag("timing")
    void aMissingPermissionToDeleteIsNamedAndLeavesOneNodeAfterManyHealthChecks() throws Exception {
        try (ApplicationClient client = ApplicationClient.allowed(server.address(), Perms.READ | Perms.CREATE)) {
            ZooKeeperLockBackend careless = new ZooKeeperLockBackend(client.curator(), "/careless", namespace);

            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> get(careless.check())).cause().hasMessageContaining("NoAuth");
            }

            String lock = "/careless/" + namespace + "/"
                    + server.children("/careless/" + namespace).get(0);
            assertThat(server.children(lock)).hasSize(1);
            careless.close();
        }
    }

    private ZooKeeperLockBackend backend() {
        return new ZooKeeperLockBackend(new ZooKeeperSettings(
                server.address(), Duration.ofSeconds(10), Duration.ofSeconds(3), "/locks", namespace));
    }
}
