package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compatibility with the holder formats of other versions. */
class RedisFormatTests extends AbstractRedisTests {

    private static final long FAR = 4_000_000_000_000L;

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        backend = closedAfterTheTest(redis.backend());
    }

    private void store(String who) {
        redis.commands().set(redis.keys.lock("a"), "id 1700000000000000 1 1700000000000000 %d %s".formatted(FAR, who));
    }

    private String stored(LockClaim claim) {
        held(backend::acquire, claim);
        return redis.commands().get(redis.keys.lock(claim.name())).split(" ", 6)[5];
    }

    @Test
    void holderInfoIsStoredInAFormatThatAllVersionsRead() {
        LockClaim claim = claim("a", LONG, Duration.ZERO);

        assertThat(stored(claim)).isEqualTo("x shop& host%3A1& main+thread");
        assertThat(stored(claim("b", LONG, Duration.ZERO).shared(3))).isEqualTo("s3 shop& host%3A1& main+thread");
    }

    @Test
    void aLockWithSeveralHoldersHasTheWordsThatEarlierVersionsRead() {
        LockClaim first = claim("a", LONG, Duration.ZERO).shared(0);
        stored(first);

        assertThat(stored(claim("a", LONG, Duration.ZERO).shared(0))).isEqualTo("s0 several holders -");

        backend.renew(List.of(held(backend::acquire, first))).join();
        assertThat(redis.commands().get(redis.keys.lock("a"))).endsWith(" s0 several holders -");
    }

    @ParameterizedTest
    @CsvSource({
        "x shop& host%3A1& main+thread, EXCLUSIVE",
        "s3 shop& host%3A1& main+thread, SHARED",
        "shop&host%3A1&main+thread, EXCLUSIVE",
        "s3 shop&host%3A1&main+thread, SHARED",
        "shop host:1 main+thread, EXCLUSIVE",
        "x shop& host%3A1& main+thread and what a later version adds, EXCLUSIVE",
        "kind-of-a-later-version shop& host%3A1& main+thread, EXCLUSIVE"
    })
    void theHolderOfEachVersionIsNamed(String who, LockMode mode) {
        store(who);

        assertThat(backend.inspect("a").join().holders()).singleElement().satisfies(holder -> {
            assertThat(holder.mode()).isEqualTo(mode);
            assertThat(holder.info()).isEqualTo(new HolderInfo("shop", "host:1", "main thread"));
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3 host:1 main",
                "s3&host%3A1&main",
                "x s3& host%3A1& main",
                "s3-of-a-later-version shop& host%3A1& main"
            })
    void anExclusiveLockKeepsReadersOutWhateverItsApplicationIsCalled(String who) {
        store(who);

        assertThat(backend.acquire(claim("a", LONG, Duration.ZERO).shared(0)).join())
                .isEmpty();
    }

    @Test
    void aQueuedClaimThatOnlyALaterVersionCanReadStaysAndKeepsOthersOut() {
        LockClaim holder = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, holder);
        redis.commands().zadd(redis.queue("a"), 1, "a claim of a later version");

        assertThat(backend.release(holder, Duration.ZERO).join()).isTrue();

        assertThat(List.of(backend.acquire(claim("a", LONG, LONG)), backend.inspect("a")))
                .allSatisfy(reply -> assertThat(reply)
                        .failsWithin(TIMEOUT)
                        .withThrowableThat()
                        .withMessageMatching(
                                "(?s).*\\ba\\b.* was written by a later version; upgrade this instance.*"));
        assertThat(redis.commands().zrange(redis.queue("a"), 0, -1)).containsExactly("a claim of a later version");
        assertThat(redis.commands().pttl(redis.queue("a"))).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3 shop&host%3A1&main", "s3 shop& host%3A1& main", "s0 "})
    void aSharedLockOfEachVersionHasRoomForReaders(String who) {
        store(who);

        held(backend::acquire, claim("a", LONG, Duration.ZERO).shared(3));
        assertThat(backend.inspect("a").join().holders())
                .extracting(LockInfo.Holder::mode)
                .containsExactlyInAnyOrder(LockMode.SHARED, LockMode.SHARED);
    }
}
