package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks with several holders: what is stored, and what it costs. */
class RedisSharedTests extends AbstractRedisTests {

    /** More claims than one script call grants. */
    private static final int MANY = 250;

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        backend = closedAfterTheTest(redis.backend());
        backend.release(hold("opens the connections", 0), Duration.ZERO).join();
    }

    @AfterEach
    void makeRoom() {
        redis.commands().configSet("maxmemory", "0");
    }

    private static LockClaim shared(String name, int permits) {
        return claim(name, LONG, Duration.ZERO).shared(permits);
    }

    private LockClaim hold(String name, int permits) {
        return held(backend::acquire, shared(name, permits)).claim();
    }

    private boolean isGranted(LockClaim claim) {
        return backend.acquire(claim).join().isPresent();
    }

    @Test
    void aSharedLockWithOneHolderCostsWhatAnExclusiveOneCosts() {
        RedisCommandCounts start = redis.counts();
        LockClaim exclusive = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, exclusive);
        backend.release(exclusive, Duration.ZERO).join();
        RedisCommandCounts between = redis.counts();

        backend.release(hold("b", 5), Duration.ZERO).join();

        assertThat(redis.counts().since(between)).isEqualTo(between.since(start));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, MANY})
    void aSharedPlaceCostsTheSameForManyHolders(int others) {
        IntStream.range(0, others).forEach(_ -> hold("a", 0));
        RedisCommandCounts before = redis.counts();

        LockClaim last = hold("a", 0);
        backend.release(last, Duration.ZERO).join();

        assertThat(redis.counts().since(before).scripts()).isEqualTo(2);
        redis.assumeNoEmulation();
        assertThat(redis.counts().since(before).nested()).isLessThanOrEqualTo(24);
    }

    @Test
    void allReadersThatWaitGetTheLockWhenItsWriterLeaves() {
        LockClaim writer = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, writer);
        List<CompletableFuture<Optional<LockGrant>>> readers = IntStream.range(0, MANY)
                .mapToObj(_ -> backend.acquire(shared("a", 0).withWaitTime(LONG)))
                .toList();
        await().until(() -> redis.commands().zcard(redis.queue("a")) == MANY);

        backend.release(writer, Duration.ZERO).join();

        assertThat(readers)
                .allSatisfy(reader -> assertThat(reader).succeedsWithin(TIMEOUT).matches(Optional::isPresent));
    }

    @Test
    void aReleasedPlaceIsKeptForItsTimeAmongOtherHolders() {
        LockClaim first = hold("a", 2);
        LockClaim second = hold("a", 2);

        assertThat(backend.release(first, LONG.multipliedBy(2)).join()).isTrue();
        assertThat(backend.release(first, Duration.ZERO).join()).isFalse();

        assertThat(isGranted(shared("a", 2))).isFalse();
        assertThat(isGranted(shared("a", 3))).isTrue();
        backend.release(second, Duration.ZERO).join();
        assertThat(backend.inspect("a").join().holders()).hasSize(1);
        assertThat(redis.commands().pttl(redis.keys.lock("a"))).isGreaterThan(LONG.toMillis() + 1_000);
    }

    @Test
    @Tag("timing")
    void aPlaceThatWasTheOnlyOneIsKeptForItsTimeAndLeavesRoomForOthers() {
        assertThat(backend.release(hold("a", 2), Duration.ofSeconds(8)).join()).isTrue();

        assertThat(isGranted(claim("a", LONG, Duration.ZERO))).isFalse();
        hold("a", 2);
        assertThat(isGranted(shared("a", 2))).isFalse();
        assertThat(backend.inspect("a").join().holders()).hasSize(1);
        await().until(() -> isGranted(shared("a", 2)));
    }

    @Test
    void holdersOfALockThatWasDeletedDoNotCount() {
        LockGrant stale = held(backend::acquire, shared("a", 2));
        hold("a", 2);
        redis.commands().del(redis.keys.lock("a"));

        hold("a", 2);
        hold("a", 2);

        assertThat(backend.renew(List.of(stale)).join()).containsExactly(new Renewal.NotHeld());
        assertThat(backend.release(stale.claim(), Duration.ZERO).join()).isFalse();
        assertThat(backend.inspect("a").join().holders()).hasSize(2);
    }

    @Test
    void anInspectionShowsHowEachWaiterWantsTheLock() {
        hold("a", 2);
        hold("a", 2);
        LockClaim writer = claim("a", LONG, LONG);
        queued(backend::acquire, writer);
        queued(backend::acquire, shared("a", 2).withWaitTime(LONG));

        LockInfo info = backend.inspect("a").join();

        assertThat(info.holders()).hasSize(2).allSatisfy(holder -> {
            assertThat(holder.mode()).isEqualTo(LockMode.SHARED);
            assertThat(holder.info()).isEqualTo(writer.info());
        });
        assertThat(info.waiters())
                .extracting(LockInfo.Waiter::mode)
                .containsExactly(LockMode.EXCLUSIVE, LockMode.SHARED);
        assertThat(info.waiters()).extracting(LockInfo.Waiter::info).containsOnly(writer.info());
    }

    @Test
    @Tag("timing")
    void aFullServerKeepsSharedLocksAndPassesThemOn() {
        hold("b", 0);
        LockGrant first = held(backend::acquire, shared("a", 2));
        LockGrant second = held(backend::acquire, shared("a", 2));
        CompletableFuture<Optional<LockGrant>> waiting =
                queued(backend::acquire, shared("a", 2).withWaitTime(LONG));
        redis.commands().configSet("maxmemory", "1");

        assertThat(backend.acquire(shared("b", 0))).failsWithin(TIMEOUT);
        assertThat(held(backend::acquire, first.claim()).token()).isEqualTo(first.token());
        assertThat(backend.renew(List.of(first, second)).join()).allMatch(Renewal.Renewed.class::isInstance);
        assertThat(backend.release(first.claim(), Duration.ZERO).join()).isTrue();
        assertThat(waiting).succeedsWithin(TIMEOUT).matches(Optional::isPresent);
        assertThat(backend.release(second.claim(), LONG).join()).isTrue();
    }

    @Test
    void aRequestThatArrivesAfterItsReleaseGetsNoSharedPlace() {
        LossyClient client = closedAfterTheTest(new LossyClient(redis));
        hold("a", 0);
        LockClaim withdrawn = shared("a", 0);

        assertThat(client.scripts.release(withdrawn, null, Duration.ZERO, true).join())
                .isFalse();

        assertThat(client.replay(withdrawn, "no-listener").join()).isEqualTo(new AcquireReply.Gone());
    }
}
