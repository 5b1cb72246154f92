package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Job records and the rest of a {@code minHoldTime} are written back to a server that has lost them. */
@Tag("faults")
class RedisRestoreTests extends AbstractFailoverTests {

    private static long keep(RedisLockBackend backend, LockClaim claim, Duration time) {
        long token = held(backend::acquire, claim).token();
        assertThat(backend.release(claim, time).join()).isTrue();
        return token;
    }

    private static boolean record(RedisLockBackend backend, String name, boolean isFixed, long token, String text) {
        backend.announceJobRecord(name, isFixed);
        return backend.leaveNote(name, token, text).join();
    }

    private static Optional<String> text(RedisLockBackend backend, String name) {
        return backend.note(name, 0).join().map(LockInfo.Note::text);
    }

    /** Returns when the pause has ended. */
    private void failOver(RedisLockBackend... backends) {
        reported.clear();
        failOver();
        await().until(() -> reported.stream().filter(Duration::isPositive).count() == backends.length);
        for (RedisLockBackend backend : backends) {
            await().until(() -> !backend.isQueued("any"));
        }
    }

    private static long freePermits(RedisLockBackend backend, String name, int permits) {
        return IntStream.range(0, permits)
                .filter(_ -> backend.acquire(claim(name, LONG, ZERO).shared(permits))
                        .join()
                        .isPresent())
                .count();
    }

    @Test
    void latestRecordOfAllInstancesReturnsButNoOtherNote() {
        RedisLockBackend one = backend();
        RedisLockBackend two = backend();
        List.of(one, two).forEach(backend -> keep(backend, claim("used", LONG, ZERO), ZERO));
        record(one, "a", true, 1, "earlier");
        record(two, "a", true, 2, "later");
        record(two, "b", false, 1, "earlier");
        record(one, "b", false, 2, "begun");
        record(one, "b", false, 2, "later");
        one.leaveNote("with\nline break", 1, "of the application").join();

        failOver(one, two);

        assertThat(text(one, "a")).contains("later");
        assertThat(text(one, "b")).contains("later");
        assertThat(text(one, "with\nline break")).isEmpty();
        assertThat(next.commands().pttl(next.keys.note("a"))).isEqualTo(-1);
        assertThat(next.commands().pttl(next.keys.note("b"))).isPositive();
    }

    @Test
    void refusedRecordDoesNotReturn() {
        RedisLockBackend backend = backend();
        keep(backend, claim("used", LONG, ZERO), ZERO);
        backend.note("a", 2).join();
        assertThat(record(backend, "a", true, 1, "of a former holder")).isFalse();

        failOver(backend);

        assertThat(text(backend, "a")).isEmpty();
    }

    @Test
    void manyNamesDisplaceNeitherAFixedRecordNorALongMinHoldTime() {
        RedisLockBackend backend = backend();
        record(backend, "fixed", true, 1, "done");
        keep(backend, claim("long", LONG, ZERO), LONG.multipliedBy(2));
        for (int i = 0; i < 1_100; i++) {
            record(backend, "day-" + i, false, 1, "done");
            keep(backend, claim("short-" + i, LONG, ZERO), LONG);
        }

        failOver(backend);

        assertThat(List.of("fixed", "day-1099"))
                .allMatch(name -> text(backend, name).isPresent());
        assertThat(text(backend, "day-0")).isEmpty();
        assertThat(backend.acquire(claim("long", LONG, ZERO)).join()).isEmpty();
        assertThat(backend.acquire(claim("short-0", LONG, ZERO)).join()).isPresent();
    }

    @Test
    void keptLockReturnsForItsRemainingTimeUnlessItHasEnded() {
        RedisLockBackend backend = backend();
        keep(backend, claim("kept", LONG, ZERO), LONG);
        keep(backend, claim("expired", LONG, ZERO), Duration.ofMillis(1));
        keep(backend, claim("forced", LONG, ZERO), LONG);
        backend.forceRelease("forced").join();
        LockGrant evicted = held(backend::acquire, claim("forced while held", LONG, ZERO));
        backend.forceRelease("forced while held").join();
        backend.release(evicted.claim(), LONG).join();

        failOver(backend);

        assertThat(next.commands().pttl(next.keys.lock("kept")))
                .isBetween(1L, LONG.minusSeconds(2).toMillis());
        assertThat(backend.inspect("kept").join().holders()).isEmpty();
        assertThat(List.of("kept", "expired", "forced", "forced while held"))
                .filteredOn(
                        name -> backend.acquire(claim(name, LONG, ZERO)).join().isEmpty())
                .containsExactly("kept");
    }

    @Test
    void laterGrantAtTheNewServerPrevailsOverAKeptLock() {
        RedisLockBackend backend = backend();
        keep(backend, claim("a", LONG, ZERO), LONG);
        keep(backend(next.uri), claim("a", LONG, ZERO), ZERO);

        failOver(backend);

        assertThat(backend.acquire(claim("a", LONG, ZERO)).join()).isPresent();
    }

    @Test
    void releaseThatOvertakesTheReclaimKeepsTheLock() {
        RedisLockBackend backend = backend();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));
        failOver(backend);

        backend.release(grant.claim(), LONG).join();

        await().until(() -> next.commands().exists(next.keys.lock("a")) == 1);
        assertThat(backend.acquire(claim("a", LONG, ZERO)).join()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keptPermitsAreCountedOnce(boolean isReplicated) {
        if (isReplicated) {
            next.follow(redis);
        }
        RedisLockBackend backend = backend();
        keep(backend, claim("one", LONG, ZERO).shared(5), LONG);
        IntStream.range(0, 3)
                .forEach(_ -> keep(backend, claim("three", LONG, ZERO).shared(5), LONG));
        if (isReplicated) {
            await().until(() -> next.commands().zcard(next.keys.leases("three")) == 3
                    && next.commands().hkeys(next.keys.holders("three")).stream()
                            .allMatch(id -> id.isEmpty() || id.startsWith(" ")));
            next.commands().replicaofNoOne();
        }

        failOver(backend);

        assertThat(backend.inspect("three").join().holders()).isEmpty();
        assertThat(freePermits(backend, "one", 5)).isEqualTo(4);
        assertThat(freePermits(backend, "three", 5)).isEqualTo(2);
    }
}
