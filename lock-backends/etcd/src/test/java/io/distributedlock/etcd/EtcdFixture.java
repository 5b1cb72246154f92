package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testserver.TcpProxy;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Two clients of one server, the first behind a proxy. */
class EtcdFixture implements BackendFixture {

    private static final Duration SESSION_TIME = Duration.ofSeconds(8);

    private final String namespace = "test-" + UUID.randomUUID();
    private final LockKeys locks = LockKeys.of("/locks", namespace);
    private final Client inspector;
    private final TcpProxy proxy;
    private final LockBackend one;
    private final LockBackend two;

    EtcdFixture(String url) throws IOException {
        inspector = Client.builder().endpoints(url).build();
        proxy = new TcpProxy(URI.create(url).getPort());
        one = backend("http://" + proxy.address());
        two = backend(url);
    }

    private LockBackend backend(String url) {
        return new EtcdLockBackend(Client.builder().endpoints(url), "/locks", namespace, SESSION_TIME);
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
    public void expire(String name) throws Exception {
        revoke(leaseOf(name, 0));
    }

    /** Returns the etcd lease of a claim's instance. */
    long leaseOf(String name, int place) throws Exception {
        return keys(inspector, locks.of(name)).get(place).getLease();
    }

    /** Revokes the instance's etcd lease, which deletes all its claim keys. */
    void revoke(long lease) throws Exception {
        inspector.getLeaseClient().revoke(lease).get(5, TimeUnit.SECONDS);
    }

    TcpProxy proxy() {
        return proxy;
    }

    LockKeys locks() {
        return locks;
    }

    static List<KeyValue> keys(Client inspector, String prefix) throws Exception {
        GetOption oldestFirst = GetOption.builder()
                .isPrefix(true)
                .withSortField(GetOption.SortTarget.CREATE)
                .withSortOrder(GetOption.SortOrder.ASCEND)
                .build();
        return inspector
                .getKVClient()
                .get(ByteSequence.from(prefix, UTF_8), oldestFirst)
                .get(30, TimeUnit.SECONDS)
                .getKvs();
    }

    @Override
    public boolean hasLeasePerLock() {
        return false;
    }

    @Override
    public AutoCloseable silence() {
        proxy.goDown();
        return () -> {
            proxy.restore();
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> one.check().get(5, TimeUnit.SECONDS) != null);
        };
    }

    @Override
    public boolean mustKeepNotes() {
        return true;
    }

    @Override
    public Collection<String> leftovers() throws Exception {
        return leftovers(inspector, locks);
    }

    static Collection<String> leftovers(Client inspector, LockKeys locks) throws Exception {
        return keys(inspector, locks.prefix()).stream()
                .map(entry -> entry.getKey().toString(UTF_8))
                .filter(key -> !key.endsWith("!note"))
                .toList();
    }

    @Override
    public Optional<AutoCloseable> holdAsLaterVersion(String name) throws Exception {
        ByteSequence key = ByteSequence.from(locks.of(name) + "later", UTF_8);
        ByteSequence value = ByteSequence.from("u7 later shop&host&main", UTF_8);
        inspector.getKVClient().put(key, value).get(5, TimeUnit.SECONDS);
        return Optional.of(() -> inspector.getKVClient().delete(key).get(5, TimeUnit.SECONDS));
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
    public int manyNames() {
        return 1_000;
    }

    @Override
    public int criticalSections() {
        return 400;
    }

    @Override
    public void close() throws Exception {
        one.close();
        two.close();
        inspector.close();
        proxy.close();
    }
}
