package io.distributedlock.redis.quorum;

import io.distributedlock.redis.Redis;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Two clients of the same nodes, in a dedicated namespace. The first one reaches them through proxies. */
final class QuorumFixture implements BackendFixture {

    private static final String NOWHERE = "redis://127.0.0.1:1";

    private final List<Redis> nodes = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final LockBackend one;
    private final LockBackend two;

    /** @param dead additional nodes that never reply, or soon stop replying */
    private QuorumFixture(List<String> alive, List<String> dead) throws IOException {
        List<String> far = new ArrayList<>(dead);
        List<String> near = new ArrayList<>(dead);
        near.addAll(alive);
        for (String uri : alive) {
            nodes.add((nodes.isEmpty() ? new Redis(uri) : nodes.get(0).at(uri)).old());
            TcpProxy proxy = new TcpProxy(RedisURI.create(uri).getPort());
            proxies.add(proxy);
            far.add("redis://" + proxy.address());
        }
        one = backend(nodes.get(0), far);
        two = backend(nodes.get(0), near);
    }

    static QuorumFixture of(List<String> servers) throws IOException {
        return new QuorumFixture(servers, List.of());
    }

    /** Adds a node that is never reachable. The last server dies after both clients have used it. */
    static QuorumFixture withTwoDead(List<String> servers) throws IOException {
        int last = servers.size() - 1;
        TcpProxy dying = new TcpProxy(RedisURI.create(servers.get(last)).getPort());
        QuorumFixture fixture =
                new QuorumFixture(servers.subList(0, last), List.of(NOWHERE, "redis://" + dying.address()));
        fixture.nodes.get(0).at(servers.get(last)).old().close();
        fixture.one.check().join();
        fixture.two.check().join();
        dying.goDown();
        fixture.proxies.add(dying);
        return fixture;
    }

    private static RedisQuorumLockBackend backend(Redis namespace, List<String> uris) {
        return RedisQuorumLockBackend.builder(
                        uris.stream().map(RedisURI::create).toList())
                .namespace(namespace.namespace)
                .build();
    }

    @Override
    public LockBackend one() {
        return one;
    }

    @Override
    public LockBackend two() {
        return two;
    }

    /** Removes only the present holders: a waiter may win its majority before the last node is reached. */
    @Override
    public void expire(String name) {
        awaitAllReplies();
        List<String> entries = nodes.stream()
                .flatMap(node -> node.commands().zrange(node.keys.lock(name), 0, -1).stream())
                .toList();
        entries.stream()
                .distinct()
                .filter(entry -> Collections.frequency(entries, entry) > nodes.size() / 2)
                .forEach(held -> nodes.forEach(node -> node.commands().zrem(node.keys.lock(name), held)));
    }

    /** A call returns when a majority has replied, so its requests may still be pending on the other nodes. */
    private void awaitAllReplies() {
        one.check().join();
    }

    @Override
    public Collection<String> leftovers() {
        Collection<String> all = new TreeSet<>();
        nodes.forEach(node -> all.addAll(node.stored.leftovers()));
        return all;
    }

    @Override
    public boolean hasFairQueue() {
        return false;
    }

    @Override
    public boolean canLoseData() {
        return true;
    }

    @Override
    public void loseData() {
        awaitAllReplies();
        nodes.forEach(node -> {
            node.loseData();
            node.old(); // otherwise it might have lost locks, and would not vote at first
        });
    }

    @Override
    public Optional<AutoCloseable> holdAsLaterVersion(String name) {
        long end = System.currentTimeMillis() + 60_000;
        nodes.forEach(node -> node.commands().zadd(node.keys.lock(name), (double) end, "u7 later 1 shop&host&main"));
        return Optional.of(() -> expire(name));
    }

    @Override
    public boolean canDelayReplies() {
        return true;
    }

    @Override
    public void delayReplies(Duration delay) {
        proxies.forEach(proxy -> proxy.delayReplies(delay));
    }

    @Override
    public int manyNames() {
        return 2_000;
    }

    @Override
    public int criticalSections() {
        return 500;
    }

    @Override
    public void close() throws Exception {
        delayReplies(Duration.ZERO);
        one.close();
        two.close();
        nodes.forEach(Redis::close);
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
    }
}
