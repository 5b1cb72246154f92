package io.distributedlock.redis.internal.connection;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.AbstractRedisTests;
import io.distributedlock.redis.RedisCommandCounts;
import io.distributedlock.redis.internal.server.FieldCodec;
import io.distributedlock.spi.LockClaim;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.api.StatefulRedisConnection;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests of several callers in one command: each gets the result that it would get alone. */
class ScriptBatchTests extends AbstractRedisTests {

    private static final String KEEP_TOKEN = "3600000";

    private final ScriptBatch batch = new ScriptBatch(_ -> {});
    private StatefulRedisConnection<String, String> connection;
    private String inbox;

    @BeforeEach
    void connect() {
        RedisClient client = closedAfterTheTest(RedisClient.create(redis.uri));
        connection = client.connect();
        Script.load(connection.async());
        inbox = redis.keys.inbox("test", false);
        client.connectPubSub().sync().subscribe(inbox);
    }

    @Test
    void manyFreeLocksTakeOneScriptAndTwoCommandsEach() {
        List<LockClaim> claims = IntStream.range(0, 50)
                .mapToObj(i -> claim("lock-" + i, LONG, LONG))
                .toList();
        List<CompletableFuture<Object>> grants =
                claims.stream().map(claim -> claimed(batch, claim)).toList();
        RedisCommandCounts before = redis.counts();

        send(batch);

        RedisCommandCounts cost = redis.counts().since(before);
        assertThat(grants).allSatisfy(grant -> assertThat(tokenOf(grant)).isPositive());
        assertThat(claims).allMatch(redis.stored::isHeldBy);
        assertThat(cost.scripts()).isEqualTo(1);
        redis.assumeNoEmulation();
        assertThat(cost.nested()).isEqualTo(3 + 2 * 50);
    }

    @Test
    void manyReleasesTakeOneScriptAndThreeCommands() {
        List<LockClaim> claims = IntStream.range(0, 50)
                .mapToObj(i -> granted(claim("lock-" + i, LONG, LONG)))
                .toList();
        List<CompletableFuture<Object>> releases =
                claims.stream().map(claim -> released(batch, claim)).toList();
        RedisCommandCounts before = redis.counts();

        send(batch);

        assertThat(redis.counts().since(before).nested()).isEqualTo(3);
        assertThat(releases).allSatisfy(release -> assertThat(release.join()).isEqualTo(1L));
        assertThat(claims).noneMatch(redis.stored::isHeldBy);
        assertThat(redis.stored.leftovers()).isEmpty();
    }

    @Test
    void aClaimThatFollowsTheReleaseOfItsLockFindsItFree() {
        LockClaim holder = granted(claim("a", LONG, LONG));
        LockClaim next = claim("a", LONG, LONG);
        CompletableFuture<Object> released = released(batch, holder);
        CompletableFuture<Object> granted = claimed(batch, next);

        send(batch);

        assertThat(released.join()).isEqualTo(1L);
        assertThat(tokenOf(granted)).isPositive();
        assertThat(redis.stored.isHeldBy(next)).isTrue();
    }

    @Test
    void aLockThatIsClaimedTwiceGoesToTheFirst() {
        LockClaim first = claim("a", LONG, LONG);
        LockClaim second = claim("a", LONG, LONG);
        CompletableFuture<Object> granted = claimed(batch, first);
        CompletableFuture<Object> queued = claimed(batch, second);
        // A batch for a single lock does not read ahead.
        CompletableFuture<Object> other = claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(tokenOf(other)).isPositive();
        assertThat(tokenOf(granted)).isPositive();
        assertThat(queued.join()).asString().startsWith("queued ");
        assertThat(redis.stored.isHeldBy(first)).isTrue();
        assertThat(redis.stored.isQueued(second)).isTrue();
    }

    @Test
    void aReleasePassesTheLockToTheWaiter() {
        LockClaim holder = granted(claim("a", LONG, LONG));
        LockClaim waiter = claim("a", LONG, LONG);
        assertThat(sent(waiter)).asString().startsWith("queued ");
        LockClaim newcomer = claim("a", LONG, LONG);
        LockClaim other = claim("b", LONG, LONG);
        CompletableFuture<Object> queued = claimed(batch, newcomer);
        CompletableFuture<Object> granted = claimed(batch, other);
        CompletableFuture<Object> released = released(batch, holder);

        send(batch);

        assertThat(released.join()).isEqualTo(1L);
        assertThat(redis.stored.isHeldBy(waiter)).isTrue();
        assertThat(queued.join()).asString().startsWith("queued ");
        assertThat(tokenOf(granted)).isPositive();
    }

    @Test
    void requestsForOneLockCostNoMoreTogether() {
        LockClaim holder = granted(claim("a", LONG, LONG));
        sent(claim("a", LONG, LONG));
        released(batch, holder);
        claimed(batch, claim("a", LONG, LONG));
        claimed(batch, claim("a", LONG, LONG));
        RedisCommandCounts before = redis.counts();

        send(batch);

        redis.assumeNoEmulation();
        // A release that hands the lock off, a claim that creates the queue, and a claim behind it.
        assertThat(redis.counts().since(before).nested()).isEqualTo(8 + 6 + 5);
    }

    @Test
    void aRepeatedReleaseDoesNotEndTheNextGrant() {
        LockClaim holder = granted(claim("a", LONG, LONG));
        LockClaim waiter = claim("a", LONG, LONG);
        assertThat(sent(waiter)).asString().startsWith("queued ");
        CompletableFuture<Object> released = released(batch, holder);
        CompletableFuture<Object> again = released(batch, holder);
        CompletableFuture<Object> newcomer = claimed(batch, claim("a", LONG, LONG));

        send(batch);

        assertThat(released.join()).isEqualTo(1L);
        assertThat(again.join()).isEqualTo(0L);
        assertThat(redis.stored.isHeldBy(waiter)).isTrue();
        assertThat(newcomer.join()).asString().startsWith("queued ");
    }

    @Test
    void aSingleCommandIsNotOvertaken() {
        CrossSlotProbe probe =
                new CrossSlotProbe(connection.async(), () -> new String[] {redis.keys.lock("probe")}, "Redis");
        probe.runAndWait();
        await().until(probe::hasPassed);
        CommandWriter writer = new CommandWriter(connection, probe);
        RedisCommandCounts before = redis.counts();
        List<CompletableFuture<Object>> outcomes =
                List.of(new CompletableFuture<>(), new CompletableFuture<>(), new CompletableFuture<>());

        connection.setAutoFlushCommands(false); // nothing is encoded before the end
        writer.send(request(claim("a", LONG, LONG), outcomes.get(0)));
        writer.send(request(claim("b", LONG, LONG), outcomes.get(1)));
        writer.commands().ping();
        writer.send(request(claim("c", LONG, LONG), outcomes.get(2)));
        connection.flushCommands();

        assertThat(outcomes).allSatisfy(outcome -> assertThat(tokenOf(outcome)).isPositive());
        assertThat(redis.counts().since(before).scripts()).isEqualTo(2);
    }

    @Test
    void anExpiredLockGoesToTheWaiterBeforeANewcomer() {
        LockClaim holder = granted(claim("a", LONG, LONG));
        LockClaim waiter = claim("a", LONG, LONG);
        assertThat(sent(waiter)).asString().startsWith("queued ");
        redis.commands().del(redis.keys.lock(holder.name()));
        CompletableFuture<Object> queued = claimed(batch, claim("a", LONG, LONG));
        CompletableFuture<Object> granted = claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(redis.stored.isHeldBy(waiter)).isTrue();
        assertThat(queued.join()).asString().startsWith("queued ");
        assertThat(tokenOf(granted)).isPositive();
    }

    @Test
    void aTokenIsGreaterThanTheLastAfterTheClockWasSetBack() {
        long ahead = Duration.ofDays(40_000).toMillis() * 1_000;
        redis.commands().set(redis.keys.lock("a") + ":token", Long.toString(ahead));
        CompletableFuture<Object> granted = claimed(batch, claim("a", LONG, LONG));
        CompletableFuture<Object> other = claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(tokenOf(granted)).isEqualTo(ahead + 1);
        assertThat(tokenOf(other)).isLessThan(ahead);
    }

    @Test
    void aBatchContinuesAboveTheTokenOfTheHashSlot() {
        long ahead = Duration.ofDays(40_000).toMillis() * 1_000;
        redis.commands().set(redis.keys.ofLock("a").slotToken(), Long.toString(ahead));
        CompletableFuture<Object> granted = claimed(batch, claim("a", LONG, LONG));
        claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(tokenOf(granted)).isEqualTo(ahead + 1);
    }

    @Test
    void aBatchDoesNotLowerTheTokenOfAHashSlotThatItHasRaised() {
        long ahead = Duration.ofDays(40_000).toMillis() * 1_000;
        ScriptKeys keys = redis.keys.ofLock("a");
        redis.commands().set(keys.nameToken(), Long.toString(ahead));
        claimed(batch, claim("a", LONG, LONG));
        claimed(batch, claim(redis.namesInSlotOf("a", 1).get(0), LONG, LONG));

        send(batch);

        assertThat(Long.parseLong(redis.commands().get(keys.slotToken()))).isGreaterThan(ahead);
    }

    @Test
    void aQueueIsNoticedAlongsideTheTokenOfAnEarlierVersion() {
        granted(claim("a", LONG, LONG));
        LockClaim waiter = claim("a", LONG, LONG);
        sent(waiter);
        redis.commands().del(redis.keys.lock("a"));
        redis.commands().set(redis.keys.ofLock("b").nameToken(), "1");
        claimed(batch, claim("a", LONG, LONG));
        CompletableFuture<Object> granted = claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(redis.stored.isHeldBy(waiter)).isTrue();
        assertThat(tokenOf(granted)).isGreaterThan(1);
    }

    @Test
    void theLastOfARangeOfTokensIsStored() {
        LockClaim range = claim("a", LONG, LONG).withTokens(65);
        CompletableFuture<Object> granted = claimed(batch, range);
        claimed(batch, claim("b", LONG, LONG).withTokens(65));

        send(batch);

        assertThat(granted.join()).asString().endsWith(" 65");
        assertThat(redis.commands().get(redis.keys.ofLock("a").slotToken()))
                .isEqualTo(Long.toString(tokenOf(granted) + 64));
    }

    @Test
    void aClaimThatWasReleasedBeforeItArrivedGetsNothing() {
        LockClaim gone = claim("a", LONG, LONG);
        redis.commands().set(redis.keys.ofLock("a").tombstone(gone.holder()), "");
        CompletableFuture<Object> refused = claimed(batch, gone);
        CompletableFuture<Object> granted = claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(refused.join()).isEqualTo("gone");
        assertThat(tokenOf(granted)).isPositive();
        assertThat(redis.stored.isHeldBy(gone)).isFalse();
    }

    @Test
    void aClaimThatRetriesGetsTheSameGrant() {
        LockClaim claim = claim("a", LONG, LONG);
        ScriptBatch alone = new ScriptBatch(_ -> {});
        CompletableFuture<Object> first = claimed(alone, claim);
        send(alone);
        CompletableFuture<Object> again = claimed(batch, claim);
        claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThat(tokenOf(again)).isEqualTo(tokenOf(first));
    }

    @Test
    void aReleaseOfALostLeaseLeavesTheLockAlone() {
        LockClaim lost = claim("a", LONG, LONG);
        LockClaim holder = granted(claim("a", LONG, LONG));
        LockClaim other = granted(claim("b", LONG, LONG));
        CompletableFuture<Object> late = released(batch, lost);
        CompletableFuture<Object> released = released(batch, other);

        send(batch);

        assertThat(late.join()).isEqualTo(0L);
        assertThat(released.join()).isEqualTo(1L);
        assertThat(redis.stored.isHeldBy(holder)).isTrue();
    }

    /** Proxies and ACLs rely on this: a proxy that renames keys would miss those that a script constructs. */
    @Test
    void onlyKeysThatTheRequestsNameAreUsed() {
        String prefix = redis.keys.lock("a");
        String[] keys = IntStream.range(0, 7).mapToObj(i -> prefix + i).toArray(String[]::new);
        released(batch, granted(claim("b", LONG, LONG)));
        for (String reader : List.of("one", "two")) {
            String[] arguments = {KEEP_TOKEN, reader, "60000", "0", "1", "s0 shop& host& main", inbox + " 2000 0 0"};
            batch.add(new ScriptRequest<>(Script.ACQUIRE, keys, arguments, (_, _) -> {}));
        }

        send(batch);

        assertThat(redis.commands().keys(prefix + "*"))
                .contains(keys[0], keys[2])
                .isSubsetOf(keys);
        assertThat(redis.commands().hkeys(keys[4])).contains("one", "two");
    }

    @Test
    void aFailedRequestDoesNotFailTheOthers() {
        redis.commands().rpush(redis.keys.lock("taken by a list"), "x");
        LockClaim holder = granted(claim("a", LONG, LONG));
        CompletableFuture<Object> released = released(batch, holder);
        CompletableFuture<Object> failed = claimed(batch, claim("taken by a list", LONG, LONG));
        CompletableFuture<Object> granted = claimed(batch, claim("b", LONG, LONG));

        send(batch);

        assertThatThrownBy(failed::join)
                .hasCauseInstanceOf(RedisCommandExecutionException.class)
                .hasMessageContaining("WRONGTYPE");
        assertThat(released.join()).isEqualTo(1L);
        assertThat(tokenOf(granted)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aServerThatHasLostItsScriptsGetsThemAgain(int claims) {
        List<CompletableFuture<Object>> grants = IntStream.range(0, claims)
                .mapToObj(i -> claimed(batch, claim("lock-" + i, LONG, LONG)))
                .toList();
        connection.sync().scriptFlush();

        send(batch);

        assertThat(grants).allSatisfy(grant -> assertThat(tokenOf(grant)).isPositive());
    }

    @Test
    void aBatchThatIsFullEncodedOrFailedAcceptsNoMore() {
        ScriptBatch full = new ScriptBatch(_ -> {});
        IntStream.range(0, ScriptBatch.LIMIT).forEach(i -> claimed(full, claim("lock-" + i, LONG, LONG)));
        ScriptBatch encoded = new ScriptBatch(_ -> {});
        claimed(encoded, claim("a", LONG, LONG));
        encoded.encode(Unpooled.buffer());
        ScriptBatch failed = new ScriptBatch(_ -> {});
        CompletableFuture<Object> failure = claimed(failed, claim("a", LONG, LONG));
        connection.close();
        failed.sendOn(connection.async());
        assertThat(failure).failsWithin(TIMEOUT);

        for (ScriptBatch batch : List.of(full, encoded, failed)) {
            assertThat(batch.add(request(claim("b", LONG, LONG), new CompletableFuture<>())))
                    .isFalse();
        }
    }

    @Test
    void theClaimsOfABatchHaveTheSameTerms() {
        claimed(batch, claim("a", LONG, LONG));

        assertThat(batch.add(request(claim("b", LONG.multipliedBy(2), LONG), new CompletableFuture<>())))
                .isFalse();
        assertThat(batch.add(request(claim("b", LONG, LONG).withTokens(2), new CompletableFuture<>())))
                .isFalse();
        assertThat(batch.add(request(claim("b", LONG, LONG.multipliedBy(2)), new CompletableFuture<>())))
                .isFalse();
    }

    private CompletableFuture<Object> claimed(ScriptBatch by, LockClaim claim) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        assertThat(by.add(request(claim, outcome))).isTrue();
        return outcome;
    }

    private CompletableFuture<Object> released(ScriptBatch by, LockClaim claim) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        String[] arguments = ReleaseArguments.plain(KEEP_TOKEN, claim.holder()).toArray();
        assertThat(by.add(request(Script.RELEASE, claim, arguments, outcome))).isTrue();
        return outcome;
    }

    private LockClaim granted(LockClaim claim) {
        assertThat(sent(claim)).asString().startsWith("granted ");
        return claim;
    }

    /** Sends the claim in a separate batch. */
    private Object sent(LockClaim claim) {
        ScriptBatch alone = new ScriptBatch(_ -> {});
        CompletableFuture<Object> outcome = claimed(alone, claim);
        send(alone);
        return outcome.join();
    }

    private void send(ScriptBatch whole) {
        whole.sendOn(connection.async());
        connection.sync().ping();
    }

    private ScriptRequest<Object> request(LockClaim claim, CompletableFuture<Object> outcome) {
        String[] arguments = {
            KEEP_TOKEN,
            claim.holder(),
            Long.toString(FieldCodec.millis(claim.leaseTime())),
            Long.toString(FieldCodec.millis(claim.waitTime())),
            Integer.toString(claim.tokens()),
            "shop host:1 main",
            inbox + " 30000 0 " + FieldCodec.millis(claim.waitTime())
        };
        return request(Script.ACQUIRE, claim, arguments, outcome);
    }

    private ScriptRequest<Object> request(
            Script script, LockClaim claim, String[] arguments, CompletableFuture<Object> outcome) {
        ScriptKeys lock = redis.keys.ofLock(claim.name());
        String[] keys = script == Script.ACQUIRE ? lock.withTombstone(claim.holder()) : lock.toArray();
        return new ScriptRequest<>(script, keys, arguments, (value, failure) -> {
            if (failure == null) {
                outcome.complete(value);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
    }

    private static long tokenOf(CompletableFuture<Object> granted) {
        String[] fields = String.valueOf(granted.join()).split(" ", -1);
        assertThat(fields[0]).isEqualTo("granted");
        return Long.parseLong(fields[1]);
    }
}
