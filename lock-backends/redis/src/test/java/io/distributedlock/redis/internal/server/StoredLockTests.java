package io.distributedlock.redis.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.internal.store.LaterVersionException;
import io.distributedlock.simulation.Texts;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredLockTests {

    private static final Duration LEASE = Duration.ofSeconds(15);

    private final Texts texts = new Texts(1);

    @Test
    void lockIsReadAsWrittenAndDamageGivesOurOwnError() {
        Stream<Throwable> errors = IntStream.range(0, 2_000).mapToObj(i -> {
            HolderInfo info =
                    new HolderInfo(texts.next(), texts.next(), texts.next(), Map.of(texts.next(), texts.next()), null);
            LockClaim exclusive = LockClaim.exclusive("lock", texts.next(), LEASE, info);
            LockClaim claim = i % 2 == 0 ? exclusive : exclusive.shared(i % 5);
            long token = texts.number();
            long since = texts.number();
            String value = StoredLock.valuePrefix(new LockGrant(claim, token, 1, 0, LEASE))
                    + "1 %s %s %s".formatted(since, texts.number(), StoredLock.info(claim));

            assertThat(read(value).holders())
                    .containsExactly(new LockInfo.Holder(
                            claim.holder(), token, claim.mode(), Instant.EPOCH.plus(since, ChronoUnit.MICROS), info));
            return catchThrowable(() -> read(texts.damage(value)));
        });

        assertThat(errors.filter(Objects::nonNull))
                .isNotEmpty()
                .allSatisfy(error -> assertThat(error)
                        .isInstanceOf(LaterVersionException.class)
                        .hasMessageEndingWith("delete it from the store"));
    }

    private static LockInfo read(String value) {
        return StoredLock.info("lock", List.of(List.of(value)));
    }
}
