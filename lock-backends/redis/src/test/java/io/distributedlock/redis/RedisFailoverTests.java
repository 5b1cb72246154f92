package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.ContendedLock;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An address that points to another server after a failover, as a service name does. */
class RedisFailoverTests extends AbstractRedisTests {

    @RegisterExtension
    static final RedisServerExtension NEXT = RedisServerExtension.own();

    @Test
    @Tag("timing")
    void anInstanceWhoseSubscriptionStayedAtTheOldServerGetsLocksAgain() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        RedisURI next = RedisURI.create(NEXT.uri());
        RedisLockBackend near = closedAfterTheTest(redis.backend(next));
        RedisLockBackend moved = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", service.port())));
        held(moved::acquire, claim("opens both connections", LONG, LONG));
        service.redirectTo(next.getPort());
        redis.commands().clientKill(KillArgs.Builder.typeNormal().skipme());
        Retry.untilReply(() -> moved.acquire(claim("opens one at the new server", LONG, Duration.ZERO)));

        LockClaim first = claim("a", Duration.ofSeconds(1), Duration.ZERO);
        LockClaim second = claim("a", LONG, LONG);
        held(near::acquire, first);
        LockClaim claim = claim("a", LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = moved.acquire(claim);
        awaitWaiters(near, 1);
        CompletableFuture<Optional<LockGrant>> behind = near.acquire(second);
        awaitWaiters(near, 2);

        // The new server finds no listener, and drops the claim.
        near.release(first, Duration.ZERO).join();
        near.renew(List.of(behind.join().orElseThrow())).join();
        awaitWaiters(near, 1);
        near.release(second, Duration.ZERO).join();

        assertThat(waiting).succeedsWithin(TIMEOUT).matches(Optional::isPresent);
    }

    /** The application's client would wait a minute for the hung server's handshake. */
    @Test
    @Tag("faults")
    void aServerThatHangsIsLeftAsSoonAsItsAddressLeadsToAnother() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        RedisClient client = closedAfterTheTest(RedisClient.create("redis://" + service.address()));
        RedisLockBackend backend = closedAfterTheTest(
                RedisLockBackend.builder(() -> client, "the service").build());
        held(backend::acquire, claim("opens the connection", LONG, Duration.ZERO));
        server.pause();
        try {
            assertThat(backend.acquire(claim("a", LONG, Duration.ZERO))).failsWithin(TIMEOUT);
            service.redirectTo(RedisURI.create(NEXT.uri()).getPort());

            await().atMost(TIMEOUT)
                    .until(() -> backend.acquire(claim("a", LONG, Duration.ZERO))
                            .handle((grant, failure) -> failure == null && grant.isPresent())
                            .join());
        } finally {
            server.resume();
        }
    }

    /** As in a managed Redis, the address follows the promotion with a delay. */
    @Test
    @Tag("faults")
    void contendedLockSurvivesASwitchOfRoles() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        Redis next = replica();
        try (ContendedLock lock =
                new ContendedLock(() -> redis.backend(RedisURI.create("127.0.0.1", service.port())))) {
            for (Redis primary : List.of(next, redis, next)) {
                Redis demoted = primary == next ? redis : next;
                lock.surviveReadOnlyPhase(
                        () -> {
                            primary.commands().replicaofNoOne();
                            lock.awaitTurnOfEach(); // writes that the new primary never gets
                            demoted.follow(primary);
                        },
                        () -> service.redirectTo(primary.uri.getPort()));
            }
        }
    }

    @Test
    @Tag("faults")
    void releaseThatOnlyTheOldPrimaryGotIsRepeated() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        Redis next = replica();
        RedisLockBackend backend = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", service.port())));
        LockClaim released = claim("released", Duration.ofHours(1), Duration.ZERO);
        LockClaim kept = claim("kept", Duration.ofHours(1), Duration.ZERO);
        held(backend::acquire, released);
        held(backend::acquire, kept);
        await().until(() -> next.commands().exists(redis.keys.lock("kept")) == 1);
        next.commands().replicaofNoOne();
        backend.release(released, Duration.ZERO).join();
        backend.release(kept, Duration.ofMinutes(5)).join();
        redis.follow(next);
        service.redirectTo(next.uri.getPort());

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> backend.acquire(claim("released", LONG, Duration.ZERO))
                        .join()
                        .isPresent());

        await().until(() -> next.commands().ttl(redis.keys.lock("kept")) < 600);
        assertThat(backend.acquire(claim("kept", LONG, Duration.ZERO)).join()).isEmpty();
    }

    /** A claim that has lost a reply is removed a second time, which may be the first that the new primary gets. */
    @Test
    @Tag("faults")
    void secondRemovalAfterALostReplyKeepsTheMinHoldTime() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        Redis next = replica();
        RedisLockBackend backend = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", service.port())));
        LockClaim kept = claim("kept", Duration.ofHours(1), LONG);
        held(backend::acquire, claim("opens both connections", LONG, LONG));
        service.loseReplies();
        var unanswered = backend.acquire(kept);
        await().until(() -> next.commands().exists(redis.keys.lock("kept")) == 1);
        service.cut();
        service.restore();
        await().atMost(TIMEOUT).until(unanswered::isDone);
        Retry.untilReply(() -> backend.acquire(kept));

        next.commands().replicaofNoOne();
        backend.release(kept, Duration.ofMinutes(5)).join();
        service.redirectTo(next.uri.getPort());
        service.cut();

        await().atMost(TIMEOUT).until(() -> next.commands().ttl(redis.keys.lock("kept")) < 600);
        assertThat(next.commands().ttl(redis.keys.lock("kept"))).isGreaterThan(200);
    }

    @Test
    @Tag("faults")
    void instanceThatOnlyWaitsRepeatsItsLostRelease() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        Redis next = replica();
        RedisLockBackend backend = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", service.port())));
        LockClaim released = claim("released", Duration.ofHours(1), Duration.ZERO);
        held(backend::acquire, released);
        held(backend::acquire, claim("a", Duration.ofHours(1), Duration.ZERO));
        queued(backend::acquire, claim("a", LONG, Duration.ofHours(1)));
        await().until(() -> next.commands().exists(redis.queue("a")) == 1);
        next.commands().replicaofNoOne();
        backend.release(released, Duration.ZERO).join();

        redis.follow(next);
        service.redirectTo(next.uri.getPort());

        await().atMost(TIMEOUT).until(() -> next.commands().exists(redis.keys.lock("released")) == 0);
    }

    /** The engine's release names the call's whole wait time, and its queue entry what was left of that. */
    @Test
    @Tag("faults")
    void repeatedReleaseRemovesAQueueEntryWithAShorterWaitTime() throws Exception {
        TcpProxy service = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        Redis next = replica();
        RedisLockBackend other = closedAfterTheTest(redis.backend());
        RedisLockBackend backend = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", service.port())));
        LockClaim first = claim("a", Duration.ofHours(1), Duration.ZERO);
        LockClaim second = claim("a", Duration.ofHours(1), Duration.ofHours(1));
        held(other::acquire, first);
        var granted = queued(backend::acquire, second.withWaitTime(Duration.ofMinutes(59)));
        await().until(() -> next.commands().exists(redis.queue("a")) == 1);
        next.commands().replicaofNoOne();
        other.release(first, Duration.ZERO).join();
        assertThat(granted.join()).isPresent();
        backend.release(second, Duration.ZERO).join();

        redis.follow(next);
        service.redirectTo(next.uri.getPort());
        Retry.untilReply(() -> backend.acquire(claim("b", LONG, Duration.ZERO)));

        await().atMost(TIMEOUT).until(() -> next.commands().exists(redis.queue("a")) == 0);
    }

    /** Makes the second server a replica of the first, until the test ends. */
    private Redis replica() {
        Redis next = closedAfterTheTest(redis.at(NEXT.uri()));
        closedAfterTheTest(
                () -> List.of(redis, next).forEach(each -> each.commands().replicaofNoOne()));
        next.follow(redis);
        return next;
    }

    private static void awaitWaiters(RedisLockBackend backend, int count) {
        await().ignoreExceptions()
                .until(() -> backend.inspect("a").join().waiters().size() == count);
    }
}
