package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An instance pauses when its server has changed, even if it is idle, and only then. */
@Tag("faults")
class RedisReconnectTests extends AbstractFailoverTests {

    private static final Duration PAUSE = Duration.ofSeconds(3);
    private static final Duration PAUSE_AFTER_SILENCE = Duration.ofSeconds(8);

    private static RedisLockBackend used(RedisLockBackend backend) {
        backend.release(held(backend::acquire, claim("used", LONG, ZERO)).claim(), ZERO)
                .join();
        return backend;
    }

    private RedisLockBackend backendWithoutInfo() {
        for (Redis each : List.of(redis, next)) {
            each.asUserOfLocks();
            Acl.setUser(each.commands(), redis.namespace, "-info");
        }
        return backend(RedisURI.builder(RedisURI.create("127.0.0.1", address.port()))
                .withAuthentication(redis.namespace, "secret")
                .build());
    }

    /** Lets the next attempt to connect hang, and returns when it has arrived. */
    private void hangNextAttempt() throws IOException {
        ServerSocket silent = closedAfterTheTest(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        silent.setSoTimeout((int) TIMEOUT.toMillis());
        address.redirectTo(silent.getLocalPort());
        address.cut();
        closedAfterTheTest(silent.accept());
        address.redirectTo(next.uri.getPort());
    }

    @Test
    void closedConnectionCausesNoPauseWithoutInfo() {
        RedisLockBackend backend = used(backendWithoutInfo());

        address.cut();
        await().until(() -> !reported.isEmpty());

        assertThat(Retry.untilReply(() -> backend.acquire(claim("a", LONG, ZERO))))
                .isPresent();
        assertThat(reported).containsOnly(ZERO);
    }

    @Test
    void otherServerIsNoticedWithoutInfo() {
        RedisLockBackend backend = backendWithoutInfo();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));

        failOver();

        assertThat(renew(backend, grant)).isInstanceOf(Renewal.Renewed.class);
        assertThat(reported).contains(PAUSE);
    }

    @Test
    void serverThatWasAReplicaInBetweenIsNoticedWithoutInfo() {
        RedisLockBackend backend = backendWithoutInfo();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));
        closedAfterTheTest(() -> redis.commands().replicaofNoOne());
        redis.follow(next);
        address.cut();
        await().until(() -> !reported.isEmpty());
        assertThat(backend.acquire(claim("b", LONG, ZERO))).failsWithin(TIMEOUT);

        redis.commands().replicaofNoOne();

        assertThat(renew(backend, grant)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void idleInstancePausesWhenTheServerIsBack() {
        RedisLockBackend backend = used(backend());

        restartWithoutData();

        await().until(() -> reported.contains(PAUSE));
        await().until(() -> !backend.isQueued("a"));
        reported.clear();
        used(backend);
        assertThat(reported).isEmpty();
    }

    @Test
    void idleInstanceLeavesAReplicaWhenItsAddressMoves() {
        used(backend());
        closedAfterTheTest(() -> redis.commands().replicaofNoOne());
        redis.follow(next);
        long before = redis.scriptCalls();
        address.cut();
        await().until(() -> redis.scriptCalls() > before);

        address.redirectTo(next.uri.getPort());

        await().until(() -> reported.contains(PAUSE));
    }

    @Test
    void idleInstancePausesLongerAfterItsAttemptHasHung() throws IOException {
        used(backend());

        hangNextAttempt();

        await().until(() -> reported.contains(PAUSE_AFTER_SILENCE));
    }

    @Test
    void requestDoesNotShareTheFailureOfAnAttemptThatHangs() throws IOException {
        RedisLockBackend backend = used(backend());

        hangNextAttempt();

        assertThat(backend.inspect("a")).succeedsWithin(TIMEOUT);
        await().until(() -> reported.contains(PAUSE_AFTER_SILENCE));
    }

    @Test
    void instanceThatHasUsedNoLockOrIsClosedDoesNotReconnect() {
        backend();
        RedisLockBackend closing = used(backend());
        pass(Duration.ofSeconds(3)); // a health check is followed by pings
        address.goDown();
        await().until(() -> reported.size() == 2);

        closing.close();
        address.restore();

        assertThroughout(
                Duration.ofSeconds(2), () -> assertThat(address.isUsed()).isFalse());
    }
}
