package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.KillArgs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hand-off from one holder to the next, including lost notifications. */
class RedisHandOffTests extends AbstractRedisTests {

    private LossyClient one;
    private LossyClient two;

    @BeforeEach
    void connect() {
        one = closedAfterTheTest(new LossyClient(redis));
        two = closedAfterTheTest(new LossyClient(redis));
    }

    @Test
    void aWaiterWhoseMessageWasLostGetsTheLockWhenItRetries() {
        LockClaim holder = claim("a", Duration.ofSeconds(2), Duration.ZERO);
        held(one::acquire, holder);
        two.delivery((_, _) -> {});
        LockClaim waiter = claim("a", Duration.ofSeconds(2), LONG);
        CompletableFuture<Optional<LockGrant>> waiting = two.acquire(waiter);
        // After a stall the holder's lease has expired, and the waiter is never queued.
        await().until(() -> redis.stored.isQueued(waiter) || waiting.isDone());

        one.release(holder).join();

        // The waiter retries at the end of the holder's lease, and gets the grant that it already has.
        assertThat(waiting)
                .succeedsWithin(TIMEOUT)
                .satisfies(grant -> assertThat(grant).isPresent());
    }

    @Test
    void aDeadHolderIsFollowedWhenItsLeaseEnds() {
        held(one::acquire, claim("a", Duration.ofMillis(500), Duration.ZERO));

        CompletableFuture<Optional<LockGrant>> waiting = two.acquire(claim("a", LONG, LONG));

        assertThat(waiting)
                .succeedsWithin(TIMEOUT)
                .satisfies(grant -> assertThat(grant).isPresent());
    }

    @Test
    void aWaiterWhoseSubscriptionBrokeGetsTheLock() {
        LockClaim holder = claim("a", LONG, Duration.ZERO);
        held(one::acquire, holder);
        CompletableFuture<Optional<LockGrant>> waiting = queued(two::acquire, claim("a", LONG, LONG));

        redis.commands().clientKill(KillArgs.Builder.typePubsub());
        one.release(holder).join();

        assertThat(waiting)
                .succeedsWithin(TIMEOUT)
                .satisfies(grant -> assertThat(grant).isPresent());
    }

    @Test
    void deadWaitersAreSkipped() {
        LockClaim holder = claim("a", LONG, Duration.ZERO);
        held(one::acquire, holder);
        for (int i = 0; i < 250; i++) {
            one.replay(claim("a", LONG, LONG), "no-listener").join();
        }
        CompletableFuture<Optional<LockGrant>> waiting = queued(two::acquire, claim("a", LONG, LONG));

        one.release(holder).join();

        assertThat(waiting)
                .succeedsWithin(TIMEOUT)
                .satisfies(grant -> assertThat(grant).isPresent());
    }

    @Test
    void aWaiterWhoseWaitTimeHasExpiredIsSkipped() {
        LockClaim holder = claim("a", LONG, Duration.ZERO);
        held(one::acquire, holder);
        held(two::acquire, claim("opens the inbox", LONG, LONG));
        two.replay(claim("a", LONG, Duration.ofMillis(100)), two.channel).join();
        CompletableFuture<Optional<LockGrant>> waiting = queued(one::acquire, claim("a", LONG, LONG));
        pass(Duration.ofMillis(150));

        one.release(holder).join();

        assertThat(waiting)
                .succeedsWithin(TIMEOUT)
                .satisfies(grant -> assertThat(grant).isPresent());
    }

    @Test
    void aMessageWhoseLeaseHasExpiredIsNotUsed() {
        held(one::acquire, claim("a", LONG, Duration.ZERO));
        LockClaim waiter = claim("a", LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = queued(two::acquire, waiter);
        long askedBefore = redis.scriptCalls();
        List<String> time = redis.commands().time();
        long now = Long.parseLong(time.get(0)) * 1_000_000 + Long.parseLong(time.get(1));

        redis.commands()
                .publish(two.channel, "granted %s %d 1 %d 2000".formatted(waiter.holder(), now, now - 3_000_000));

        await().until(() -> redis.scriptCalls() > askedBefore);
        assertThat(waiting).isNotDone();
        assertThat(two.release(waiter)).succeedsWithin(TIMEOUT);
    }

    /** Its claim has queued again because the permit had expired, and then the server's clock was set back. */
    @Test
    void aRevivedPermitKeepsItsTokenAtTheNextHandOff() {
        LockClaim other = claim("a", LONG, Duration.ZERO).shared(2);
        LockClaim revived = claim("a", LONG, LONG).shared(2);
        held(one::acquire, other);
        LockGrant grant = held(two::acquire, revived);
        redis.commands()
                .zadd(
                        redis.queue("a"),
                        (double) grant.token(),
                        QueueMember.of(revived, two.channel).text());

        assertThat(two.replay(revived, two.channel).join()).isInstanceOf(AcquireReply.Granted.class);

        assertThat(redis.stored.isQueued(revived)).isFalse();
        one.release(other).join();
        assertThat(closedAfterTheTest(redis.backend()).inspect("a").join().holders())
                .singleElement()
                .matches(holder -> holder.fencingToken() == grant.token());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExpiredHandOffIsNotUsedAfterTheClockWasSetBack(boolean shared) {
        LockClaim first = claim("a", LONG, Duration.ZERO);
        held(one::acquire, first);
        CompletableFuture<String> handOff = new CompletableFuture<>();
        two.delivery((message, _) -> handOff.complete(message));
        LockClaim waiter = shared ? claim("a", LONG, LONG).shared(0) : claim("a", LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = queued(two::acquire, waiter);
        one.release(first).join();
        assertThat(handOff).succeedsWithin(TIMEOUT);
        redis.commands().del(redis.keys.lock("a"));
        LockGrant second = held(one::acquire, claim("a", LONG, Duration.ZERO));
        CompletableFuture<Consumer<String>> listener = new CompletableFuture<>();
        two.delivery((message, inbox) -> {
            listener.complete(inbox);
            inbox.accept(message);
        });
        redis.commands().publish(two.channel, "look " + waiter.holder() + " 0");
        await().until(() -> redis.stored.isQueued(waiter));
        two.scripts.inspect("a").join(); // follows the reply that queued the waiter again

        // After a backward step, the time of the hand-off is later than that of the last reply.
        String[] field = handOff.join().split(" ", -1);
        field[4] = Long.toString(Long.parseLong(field[4]) + Duration.ofHours(1).toNanos() / 1_000);
        listener.join().accept(String.join(" ", field));
        two.scripts.inspect("a").join(); // follows the reply that the waiter may still be waiting for

        assertThat(waiting).isNotDone();
        one.release(second.claim()).join();
        assertThat(waiting).succeedsWithin(TIMEOUT);
        assertThat(waiting.join().orElseThrow().token()).isGreaterThan(second.token());
    }

    @Test
    void unknownMessagesAreIgnored() {
        LockClaim holder = claim("a", LONG, LONG);
        LockGrant grant = two.acquire(holder).join().orElseThrow();
        LockClaim waiter = claim("a", LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = queued(two::acquire, waiter);

        for (String message : List.of(
                "",
                "granted",
                "granted x y z 1 2",
                "look a b",
                "granted unknown 1 1 1 1",
                "granted " + holder.holder() + " 1 1 1 1")) {
            redis.commands().publish(two.channel, message);
        }

        assertThat(two.release(holder)).succeedsWithin(TIMEOUT).isEqualTo(true);
        assertThat(waiting.join().orElseThrow().token()).isGreaterThan(grant.token());
    }

    @Test
    void aRequestThatArrivesAfterItsReleaseGetsNothing() {
        LockClaim withdrawn = claim("a", LONG, LONG);
        assertThat(one.scripts.release(withdrawn, null, Duration.ZERO, true))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(false);

        assertThat(one.replay(withdrawn, one.channel)).succeedsWithin(TIMEOUT).isEqualTo(new AcquireReply.Gone());
        assertThat(redis.commands().exists(redis.keys.lock("a"))).isZero();
        assertThat(redis.commands().pttl(redis.keys.ofLock("a").tombstone(withdrawn.holder())))
                .isBetween(1L, LONG.multipliedBy(2).toMillis());
    }

    @Test
    void anOrdinaryReleaseLeavesNoTombstone() {
        LockClaim holder = claim("a", LONG, LONG);
        held(one::acquire, holder);
        one.release(holder).join();

        assertThat(redis.commands().keys("{" + redis.namespace + ":*"))
                .containsExactly(redis.keys.ofLock("a").slotToken());
    }

    @Test
    void aQueueExpires() {
        held(one::acquire, claim("a", LONG, Duration.ZERO));
        two.replay(claim("a", LONG, Duration.ofSeconds(30)), "no-listener").join();
        two.replay(claim("a", LONG, Duration.ofSeconds(20)), "no-listener").join();

        assertThat(redis.commands().pttl(redis.queue("a"))).isBetween(30_001L, 60_001L);
    }

    @Test
    void leasesOfDifferentLengthsAreRenewedTogether() {
        LockGrant brief = held(one::acquire, claim("a", Duration.ofSeconds(10), Duration.ZERO));
        LockGrant lengthy = held(one::acquire, claim("b", LONG, Duration.ZERO));
        LockGrant gone = held(one::acquire, claim("c", Duration.ofSeconds(10), Duration.ZERO));
        redis.commands().del(redis.keys.lock("c"));

        List<Renewal> renewals = one.renew(List.of(brief, lengthy, gone)).join();

        assertThat(renewals.get(0))
                .matches(renewal -> ((Renewal.Renewed) renewal).lease().equals(brief.lease()));
        assertThat(renewals.get(1))
                .matches(renewal -> ((Renewal.Renewed) renewal).lease().equals(LONG));
        assertThat(renewals.get(2)).isInstanceOf(Renewal.NotHeld.class);
        // The end is rounded up to a whole millisecond.
        assertThat(redis.commands().pttl(redis.keys.lock("a"))).isLessThanOrEqualTo(10_001);
        assertThat(redis.commands().pttl(redis.keys.lock("b"))).isGreaterThan(10_001);
    }

    @Test
    void aForeignValueFailsOnlyItsOwnRenewal() {
        LockGrant spoiled = held(one::acquire, claim("a", LONG, Duration.ZERO));
        LockGrant good = held(one::acquire, claim("b", LONG, Duration.ZERO));
        redis.commands().del(redis.keys.lock("a"));
        redis.commands().hset(redis.keys.lock("a"), "foreign", "value");

        assertThat(one.scripts.renew(List.of(spoiled, good), () -> {}))
                .succeedsWithin(TIMEOUT)
                .isEqualTo("01");
        redis.commands().del(redis.keys.lock("a"));
    }
}
