package io.distributedlock.redis.internal.connection;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.internal.Environment;
import io.distributedlock.redis.AbstractRedisTests;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A silent connection is replaced before its commands time out. Runs in isolation, because a CPU shortage postpones
 * the replacement, and all tests of a JVM share one CPU meter. {@code RedisCpuShortageTests} covers that case.
 */
@Isolated
@Tag("faults")
class SilentConnectionTests extends AbstractRedisTests {

    private TcpProxy proxy;
    private RedisLockBackend far;

    @BeforeEach
    void connect() throws IOException {
        proxy = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        far = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", proxy.port())));
        await().until(Environment.SYSTEM.cpuShortage()::isRuledOut); // that of an earlier test counts for some seconds
    }

    @Test
    void aSilentConnectionIsReplacedInTimeToRenew() {
        LockGrant grant = held(far::acquire, claim("a", Duration.ofSeconds(9), LONG));
        proxy.loseReplies();

        assertThat(far.renew(List.of(grant)))
                .failsWithin(Duration.ofSeconds(9))
                .withThrowableThat()
                .withCauseInstanceOf(RedisConnectionException.class);
        assertThat(far.renew(List.of(grant)).join().get(0)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void aSilentConnectionIsReplacedInTimeToRetry() {
        held(far::acquire, claim("opens the connections", LONG, LONG));
        proxy.loseReplies();
        LockClaim claim = claim("a", LONG, Duration.ofSeconds(7));

        assertThat(far.acquire(claim))
                .failsWithin(claim.waitTime())
                .withThrowableThat()
                .withCauseInstanceOf(RedisConnectionException.class);
        assertThat(held(far::acquire, claim)).isNotNull();
    }
}
