package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.ContendedLock;
import io.distributedlock.testserver.ZooKeeperCluster;
import io.distributedlock.testserver.ZooKeeperInstances;
import java.time.Duration;
import java.util.Map;
import org.apache.curator.test.InstanceSpec;
import org.apache.zookeeper.ZooKeeper.States;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A server that has lost its quorum still serves reads to clients that allow read-only mode. */
@Tag("topologies")
@Isolated("Its system property applies to all servers of this JVM")
class ZooKeeperReadOnlyTests {

    private static final String READ_ONLY_MODE = "readonlymode.enabled";

    /** The read-only mode of an ensemble requires local sessions. */
    private static final Map<String, Object> SETTINGS =
            Map.of("localSessionsEnabled", "true", "localSessionsUpgradingEnabled", "true");

    @Test
    void aReadOnlyServerIsNamedAndGrantsTheLockOnceItCanWrite() throws Exception {
        System.setProperty(READ_ONLY_MODE, "true");
        try (ZooKeeperCluster ensemble = new ZooKeeperCluster(
                ZooKeeperInstances.create(SETTINGS),
                ZooKeeperInstances.create(SETTINGS),
                ZooKeeperInstances.create(SETTINGS))) {
            ensemble.start();
            InstanceSpec[] servers = ensemble.members().toArray(InstanceSpec[]::new);
            ensemble.kill(servers[1]);
            ensemble.kill(servers[2]);
            try (ApplicationClient client = ApplicationClient.allowingReadOnly("127.0.0.1:" + servers[0].getPort())) {
                ZooKeeperLockBackend backend = new ZooKeeperLockBackend(client.curator(), "/locks", "shop");
                LockClaim claim = waitingClaim("a");
                // The server closes its connections until it has given up the election.
                var curator = client.curator().getZookeeperClient();
                await().until(() ->
                        curator.isConnected() && curator.getZooKeeper().getState() == States.CONNECTEDREADONLY);

                assertThatThrownBy(() -> get(backend.check()))
                        .cause()
                        .hasMessageContainingAll(READ_ONLY_MODE, "restore a majority");
                assertThatThrownBy(() -> get(backend.acquire(claim)))
                        .cause()
                        .hasMessageContaining("restore a majority");

                ensemble.restart(servers[1]);
                await().atMost(Duration.ofSeconds(30))
                        .ignoreExceptions()
                        .until(() -> get(backend.acquire(claim)).isPresent());
                assertThat(get(backend.release(claim, Duration.ZERO))).isTrue();
                backend.close();
            }
        } finally {
            System.clearProperty(READ_ONLY_MODE);
        }
    }

    @Test
    void contendedLockSurvivesAShortLossOfTheQuorum() throws Exception {
        try (ZooKeeperCluster ensemble =
                new ZooKeeperCluster(ZooKeeperInstances.create(SETTINGS), ZooKeeperInstances.create(SETTINGS))) {
            ensemble.start();
            InstanceSpec server = ensemble.members().iterator().next();
            ZooKeeperSettings settings = ZooKeeperSettings.of(ensemble.connectString(), "shop");
            try (ContendedLock lock = new ContendedLock(() -> new ZooKeeperLockBackend(settings))) {
                lock.surviveReadOnlyPhase(() -> ensemble.kill(server), () -> ensemble.restart(server));
            }
        }
    }
}
