package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.RedisCommandExecutionException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that has reached its maxmemory: it grants no new locks, and keeps those that are held. */
class RedisFullTests extends AbstractRedisTests {

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        backend = closedAfterTheTest(redis.backend());
    }

    private void fill() {
        redis.commands().configSet("maxmemory", "1");
    }

    @AfterEach
    void makeRoom() {
        redis.commands().configSet("maxmemory", "0");
    }

    @Test
    void aFullServerRenewsLeases() {
        List<LockGrant> grants = List.of(
                held(backend::acquire, claim("a", LONG, Duration.ZERO)),
                held(backend::acquire, claim("b", LONG, Duration.ZERO)));
        fill();

        assertThat(backend.renew(grants).join()).hasSize(2).allMatch(Renewal.Renewed.class::isInstance);
    }

    @Test
    void aFullServerRepeatsAGrant() {
        LockClaim claim = claim("a", LONG, Duration.ZERO);
        LockGrant grant = held(backend::acquire, claim);
        fill();

        assertThat(held(backend::acquire, claim).token()).isEqualTo(grant.token());
    }

    @Test
    @Tag("timing")
    void aFullServerPassesLocksOn() {
        LockClaim holder = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, holder);
        LockClaim next = claim("a", LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = queued(backend::acquire, next);
        fill();

        assertThat(backend.release(holder, Duration.ZERO).join()).isTrue();
        assertThat(waiting).succeedsWithin(TIMEOUT).matches(Optional::isPresent);
        assertThat(backend.release(next, Duration.ZERO).join()).isTrue();
    }

    @Test
    void aFullServerKeepsWaitersInTheQueue() {
        LossyClient client = closedAfterTheTest(new LossyClient(redis));
        held(backend::acquire, claim("a", LONG, Duration.ZERO));
        LockClaim waiting = claim("a", LONG, LONG);
        assertThat(client.replay(waiting, "inbox").join())
                .isInstanceOfSatisfying(
                        AcquireReply.Taken.class,
                        taken -> assertThat(taken.inQueue()).isEqualTo(AcquireReply.InQueue.NEW));
        fill();

        assertThat(client.replay(waiting, "inbox").join())
                .isInstanceOfSatisfying(
                        AcquireReply.Taken.class,
                        taken -> assertThat(taken.inQueue()).isEqualTo(AcquireReply.InQueue.SAME));
        assertThat(client.replay(claim("a", LONG, LONG), "inbox")).failsWithin(TIMEOUT);
    }

    @Test
    void aFullServerKeepsALockForItsMinimumTime() {
        LockClaim claim = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, claim);
        fill();

        assertThat(backend.release(claim, LONG).join()).isTrue();
        assertThat(redis.commands().pttl(redis.keys.lock("a"))).isPositive();
        assertThat(redis.stored.holderOf("a")).isEmpty();
    }

    @Test
    void aFullServerReleasesAClaimWhoseRequestIsInFlight() {
        LossyClient client = closedAfterTheTest(new LossyClient(redis));
        LockClaim claim = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, claim("a", LONG, Duration.ZERO));
        fill();

        assertThat(client.scripts.release(claim, null, Duration.ZERO, true).join())
                .isFalse();
        assertThat(client.replay(claim, "no-listener").join()).isEqualTo(new AcquireReply.Gone());
    }

    @Test
    void aFullServerAllowsAForcedRelease() {
        LockGrant grant = held(backend::acquire, claim("a", LONG, Duration.ZERO));
        fill();

        assertThat(backend.forceRelease("a").join()).isGreaterThan(grant.token());
        assertThat(redis.stored.holderOf("a")).isEmpty();
    }

    @Test
    void aFullServerRefusesNewLocksWithTheReason() {
        fill();
        LockClaim claim = claim("a", LONG, Duration.ZERO);

        assertThat(backend.acquire(claim))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("Raise maxmemory")
                .withRootCauseInstanceOf(RedisCommandExecutionException.class);
        assertThat(backend.release(claim, Duration.ZERO).join()).isFalse();
        assertThat(redis.commands().keys("{" + redis.namespace + ":*")).isEmpty();
    }
}
