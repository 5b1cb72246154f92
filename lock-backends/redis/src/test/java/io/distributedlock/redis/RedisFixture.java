package io.distributedlock.redis;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SetArgs;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Two clients of one server, in a dedicated namespace. */
final class RedisFixture implements BackendFixture {

    private final Redis redis;
    private final @Nullable TcpProxy proxy;
    private final LockBackend one;
    private final LockBackend two;

    RedisFixture(String uri) throws IOException {
        this(new Redis(uri));
    }

    RedisFixture(Redis redis) throws IOException {
        this(redis, isHere(redis.uri) ? new TcpProxy(redis.uri.getPort()) : null);
    }

    /** The proxy forwards only to localhost, but a server that the environment names may be remote. */
    private static boolean isHere(RedisURI server) {
        return List.of("127.0.0.1", "localhost").contains(server.getHost());
    }

    private RedisFixture(Redis redis, @Nullable TcpProxy proxy) {
        this.redis = redis;
        this.proxy = proxy;
        this.one = redis.backend(
                proxy == null
                        ? redis.uri
                        : RedisURI.builder(redis.uri)
                                .withHost("127.0.0.1")
                                .withPort(proxy.port())
                                .build());
        this.two = redis.backendOfApplication();
    }

    /** Uses no proxy, because the clients get the server's address from the Sentinels. */
    static RedisFixture bySentinel(String uri) {
        return new RedisFixture(new Redis(uri), null);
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
        redis.commands().del(redis.keys.lock(name));
    }

    @Override
    public Optional<String> holderOf(String name) {
        return redis.stored.holderOf(name);
    }

    @Override
    public boolean mustKeepNotes() {
        return true;
    }

    @Override
    public Collection<String> leftovers() {
        return redis.stored.leftovers();
    }

    @Override
    public boolean canLoseData() {
        return true;
    }

    @Override
    public void loseData() {
        redis.loseData();
    }

    @Override
    public Optional<AutoCloseable> holdAsLaterVersion(String name) {
        String lock = redis.keys.lock(name);
        long end = System.currentTimeMillis() + 8_000; // outlasts a stall; no notification follows its end
        redis.commands().set(lock, "later 1 1 1 " + end + " u7 shop& host& main", SetArgs.Builder.px(8_000));
        return Optional.of(() -> redis.commands().del(lock));
    }

    @Override
    public boolean canDelayReplies() {
        return proxy != null;
    }

    @Override
    public void delayReplies(Duration delay) {
        Objects.requireNonNull(proxy).delayReplies(delay);
    }

    @Override
    public void close() throws Exception {
        if (proxy != null) {
            proxy.delayReplies(Duration.ZERO);
        }
        one.close();
        two.close();
        redis.close();
        if (proxy != null) {
            proxy.close();
        }
    }
}
