package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.store.StoredNote;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long the record of a note is kept. */
class RedisNoteTests extends AbstractRedisTests {

    private static final Duration SHORT_LIFE = Duration.ofHours(1);

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        backend = closedAfterTheTest(redis.backend());
    }

    @Test
    void aReadLeavesAShortLivedRecordThatFencesEarlierHolders() {
        backend.note("a", 2).join();

        assertThat(backend.leaveNote("a", 1, "stale").join()).isFalse();
        assertThat(left()).isBetween(SHORT_LIFE.dividedBy(2), SHORT_LIFE);
    }

    @Test
    void anEmptyNoteReplacesTheTextByAShortLivedRecordThatFencesEarlierHolders() {
        backend.leaveNote("a", 1, "page 7").join();

        backend.leaveNote("a", 2, "").join();

        assertThat(backend.leaveNote("a", 1, "stale").join()).isFalse();
        assertThat(redis.commands().get(redis.keys.note("a"))).doesNotContain("page");
        assertThat(left()).isBetween(SHORT_LIFE.dividedBy(2), SHORT_LIFE);
    }

    @Test
    void aSmallClockSkewDoesNotShortenTheFence() {
        RedisLockBackend exact = closedAfterTheTest(RedisLockBackend.builder(redis.uri)
                .namespace(redis.namespace)
                .maxClockSkew(Duration.ofSeconds(1))
                .build());

        exact.note("a", 2).join();

        assertThat(left()).isBetween(SHORT_LIFE.dividedBy(2), SHORT_LIFE);
    }

    @Test
    void aTextIsKeptLongAlsoAfterItWasRead() {
        backend.note("a", 1).join();
        backend.leaveNote("a", 1, " ").join();
        assertThat(left()).isGreaterThan(StoredNote.KEPT.minusDays(1));

        backend.note("a", 2).join();

        assertThat(left()).isGreaterThan(StoredNote.KEPT.minusDays(1));
    }

    private Duration left() {
        return Duration.ofMillis(redis.commands().pttl(redis.keys.note("a")));
    }
}
