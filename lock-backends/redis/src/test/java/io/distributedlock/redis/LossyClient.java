package io.distributedlock.redis;

import io.distributedlock.redis.internal.connection.ConnectionProvider;
import io.distributedlock.redis.internal.connection.Subscription;
import io.distributedlock.redis.internal.server.RedisServers;
import io.distributedlock.redis.internal.server.SingleServer;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A backend whose notifications a test can drop or delay. */
final class LossyClient implements AutoCloseable {

    /** Delivers a message to the inbox, delays it or drops it. */
    interface Delivery {
        void deliver(String message, Consumer<String> inbox);
    }

    private final RedisLockBackend backend;
    final LockScripts scripts;
    final String channel;
    private volatile Delivery delivery = (message, inbox) -> inbox.accept(message);

    LossyClient(Redis redis) {
        String description = "Redis at " + redis.uri;
        backend = new RedisLockBackend.Builder(
                        settings -> lossy(
                                new SingleServer(ConnectionProvider.own(redis.uri), settings, description, false)),
                        description)
                .namespace(redis.namespace)
                .build();
        scripts = backend.scripts;
        channel = backend.inbox.channel();
    }

    private RedisServers lossy(RedisServers real) {
        Subscription.Source source = (inbox, messages, lost) ->
                real.subscriptions().open(inbox, message -> delivery.deliver(message, messages), lost);
        return (RedisServers) Proxy.newProxyInstance(
                RedisServers.class.getClassLoader(),
                new Class<?>[] {RedisServers.class},
                (_, method, arguments) ->
                        method.getName().equals("subscriptions") ? source : method.invoke(real, arguments));
    }

    void delivery(Delivery next) {
        delivery = next;
    }

    CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
        return backend.acquire(claim);
    }

    CompletableFuture<Boolean> release(LockClaim claim) {
        return backend.release(claim, Duration.ZERO);
    }

    CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        return backend.renew(grants);
    }

    /** Runs the acquire script once, like a client that resends it after a reconnect. */
    CompletableFuture<AcquireReply> replay(LockClaim claim, String inbox) {
        return scripts.acquire(claim, QueueMember.of(claim, inbox), claim.waitTime(), claim::waitTime);
    }

    @Override
    public void close() {
        backend.close();
    }
}
