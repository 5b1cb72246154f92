package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testserver.TcpProxy;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;
import org.apache.zookeeper.CreateMode;

/** Two clients of one server, the first behind a proxy. */
class ZooKeeperFixture implements BackendFixture {

    private final LocalZooKeeper server;
    private final TcpProxy proxy;
    private final String namespace = "test-" + UUID.randomUUID();
    private final ZooKeeperLockBackend one;
    private final ZooKeeperLockBackend two;

    ZooKeeperFixture(LocalZooKeeper server) throws Exception {
        this.server = server;
        proxy = new TcpProxy(server.port());
        one = new ZooKeeperLockBackend(settings(proxy.address()));
        two = new ZooKeeperLockBackend(settings(server.address()));
    }

    /** A short session, because some clauses wait for its end. */
    private ZooKeeperSettings settings(String address) {
        return new ZooKeeperSettings(address, Duration.ofSeconds(10), Duration.ofSeconds(3), "/locks", namespace);
    }

    @Override
    public LockBackend one() {
        return one;
    }

    @Override
    public LockBackend two() {
        return two;
    }

    @Override
    public void expire(String name) {
        String lock = "/locks/" + namespace + "/" + LockPaths.encode(name);
        String first =
                new ClaimQueue(lock, server.children(lock)).holders().get(0).path();
        long session = server.tree().getNode(first).stat.getEphemeralOwner();
        server.endSession(session);
        await().atMost(baseTimeout()).until(() -> server.tree().getNode(first) == null);
        awaitSessionAfter(session);
    }

    @Override
    public boolean hasLeasePerLock() {
        return false;
    }

    @Override
    public AutoCloseable silence() {
        long session = one.session();
        proxy.goDown();
        return () -> {
            proxy.restore();
            awaitSessionAfter(session);
        };
    }

    private void awaitSessionAfter(long session) {
        // The client may need several attempts, with a backoff before each.
        Duration reconnect = baseTimeout().multipliedBy(6);
        await().atMost(reconnect).until(() -> one.session() != session && one.session() != 0);
        await().atMost(reconnect).ignoreExceptions().until(() -> one.check().get() != null);
    }

    /** Ignores the empty nodes of locks whose holder died: the server removes them. */
    @Override
    public boolean mustKeepNotes() {
        return true;
    }

    @Override
    public Collection<String> leftovers() {
        String base = "/locks/" + namespace;
        return server.children(base).stream()
                .filter(node -> !node.equals("#notes") && !node.equals(LocalZooKeeper.CLEANUP_NODE))
                .filter(lock -> server.children(base + "/" + lock).stream().anyMatch(child -> !child.equals("note")))
                .toList();
    }

    @Override
    public Optional<AutoCloseable> holdAsLaterVersion(String name) throws Exception {
        ApplicationClient client = ApplicationClient.started(server.address(), "");
        client.curator()
                .create()
                .creatingParentContainersIfNeeded()
                .withMode(CreateMode.EPHEMERAL)
                .forPath("/locks/" + namespace + "/" + LockPaths.encode(name) + "/later#s7-later#0000000000");
        return Optional.of(client);
    }

    @Override
    public boolean canDelayReplies() {
        return true;
    }

    @Override
    public void delayReplies(Duration delay) {
        proxy.delayReplies(delay);
    }

    @Override
    public void close() throws Exception {
        one.close();
        two.close();
        proxy.close();
    }
}
