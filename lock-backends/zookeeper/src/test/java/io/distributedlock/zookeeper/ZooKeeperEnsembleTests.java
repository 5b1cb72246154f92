package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.ZooKeeperCluster;
import io.distributedlock.testserver.ZooKeeperInstances;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.test.InstanceSpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three servers. The one that a client is connected to dies. */
@Tag("topologies")
class ZooKeeperEnsembleTests {

    private static ZooKeeperCluster ensemble;

    private ApplicationClient client;
    private ZooKeeperLockBackend one;
    private ZooKeeperLockBackend two;
    private final List<InstanceSpec> killed = new ArrayList<>();

    @BeforeAll
    static void startEnsemble() throws Exception {
        ensemble = new ZooKeeperCluster(
                ZooKeeperInstances.create(Map.of()),
                ZooKeeperInstances.create(Map.of()),
                ZooKeeperInstances.create(Map.of()));
        ensemble.start();
    }

    @AfterAll
    static void stopEnsemble() throws Exception {
        ensemble.close();
    }

    @BeforeEach
    void connect() throws Exception {
        client = ApplicationClient.started(ensemble.connectString(), "");
        one = new ZooKeeperLockBackend(client.curator(), "/locks", "shop");
        two = new ZooKeeperLockBackend(ZooKeeperSettings.of(ensemble.connectString(), "shop"));
        await().ignoreExceptions().until(() -> get(one.check()) != null && get(two.check()) != null);
    }

    @AfterEach
    void disconnect() throws Exception {
        one.close();
        two.close();
        client.close();
        for (InstanceSpec server : killed) {
            ensemble.restart(server);
        }
    }

    @Test
    void aLeaseOutlivesTheServerItsHolderIsConnectedTo() throws Exception {
        LockGrant grant = grant(one, claim("held"));

        killServerOf(client);

        Renewal renewal = await().ignoreExceptions()
                .until(() -> get(one.renew(List.of(grant))).get(0), reply -> !(reply instanceof Renewal.Unknown));
        assertThat(renewal).isInstanceOf(Renewal.Renewed.class);
        assertThat(await().ignoreExceptions().until(() -> get(two.acquire(claim("held"))), _ -> true))
                .isEmpty();
        assertThat(release(one, grant.claim())).isTrue();
        assertThat(grant(two, claim("held")).token()).isGreaterThan(grant.token());
    }

    @Test
    void aWaiterOutlivesTheServerItIsConnectedTo() throws Exception {
        LockClaim holder = claim("waited");
        LockGrant grant = grant(two, holder);
        CompletableFuture<Optional<LockGrant>> waits = one.acquire(waitingClaim("waited"));
        await().ignoreExceptions()
                .until(() -> get(two.inspect("waited")).waiters().size() == 1);
        get(one.inspect("waited")); // replies come in order, so no request of the waiter can fail with its server

        killServerOf(client);
        await().ignoreExceptions().until(() -> get(one.check()) != null);
        await().ignoreExceptions().until(() -> release(two, holder));

        assertThat(get(waits).orElseThrow().token()).isGreaterThan(grant.token());
    }

    private void killServerOf(ApplicationClient client) throws Exception {
        String session = client.curator().getZookeeperClient().getZooKeeper().toString();
        InstanceSpec connected = ensemble.members().stream()
                .filter(member -> session.matches(".* remoteserver:\\S*:" + member.getPort() + " .*"))
                .findFirst()
                .orElseThrow();
        ensemble.kill(connected);
        killed.add(connected);
    }
}
