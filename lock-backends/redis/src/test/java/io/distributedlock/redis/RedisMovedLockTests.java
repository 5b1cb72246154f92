package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.SetArgs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A lock that has migrated from a server whose clock was ahead: its TTL is correct, but its stored end time is too
 * late.
 */
class RedisMovedLockTests extends AbstractRedisTests {

    private static final long CLOCK_DIFFERENCE_MILLIS = 3_600_000;
    private static final Duration LEFT = Duration.ofSeconds(20);

    private final LockClaim claim = claim("a", LONG, LONG);
    private RedisLockBackend backend;
    private LockGrant grant;

    @BeforeEach
    void move() {
        backend = closedAfterTheTest(redis.backend());
        grant = held(backend::acquire, claim);
        String lock = redis.keys.lock("a");
        String[] fields = redis.commands().get(lock).split(" ", 6);
        fields[3] = Long.toString(Long.parseLong(fields[3]) + 1_000 * CLOCK_DIFFERENCE_MILLIS);
        fields[4] = Long.toString(Long.parseLong(fields[4]) + CLOCK_DIFFERENCE_MILLIS);
        redis.commands().set(lock, String.join(" ", fields), SetArgs.Builder.px(LEFT));
    }

    private Duration lasts() {
        return Duration.ofMillis(redis.commands().pttl(redis.keys.lock("a")));
    }

    @Test
    void aMovedLockIsProlongedByARenewal() {
        assertThat(backend.renew(List.of(grant)).join().get(0)).isInstanceOf(Renewal.Renewed.class);
        assertThat(lasts()).isGreaterThan(LEFT).isLessThan(LONG.plusSeconds(1));
        assertThat(backend.renew(List.of(grant)).join().get(0)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void aMovedLockIsProlongedWhenItsHolderRetries() {
        assertThat(held(backend::acquire, claim).token()).isEqualTo(grant.token());
        assertThat(lasts()).isGreaterThan(LEFT);
    }
}
