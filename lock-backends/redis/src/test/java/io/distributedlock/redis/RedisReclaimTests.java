package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.LockTrial;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SetArgs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holders keep their locks when Redis loses them in a restart or failover, and are told of any other loss. */
@Tag("faults")
class RedisReclaimTests extends AbstractFailoverTests {

    private LockEngine engine(RedisLockBackend backend) {
        return closedAfterTheTest(
                LockEngine.builder(backend).shutdownTimeout(ZERO).build());
    }

    @Test
    void locksOfAllKindsSurviveARestartWithTheirTokens() {
        List<LockEngine> holders = List.of(engine(backend()), engine(backend()));
        LockEngine rival = engine(backend());
        LockRequest permit = LockRequest.of("permits").permits(2);
        List<Lease> held = Stream.concat(
                        Stream.of(holders.get(0).acquire(LockRequest.of("exclusive"))),
                        holders.stream()
                                .flatMap(holder -> Stream.of(
                                                LockRequest.of("read").shared(), permit)
                                        .map(holder::acquire)))
                .toList();
        List<LockRequest> wanted = List.of(LockRequest.of("exclusive"), LockRequest.of("read"), permit);

        restartWithoutData();

        assertThat(wanted)
                .allMatch(request ->
                        rival.tryAcquire(request.waitTime(Duration.ofMillis(1))).isEmpty());
        assertThat(held)
                .allSatisfy(lease -> assertThat(rival.inspect(lease.name()).holders())
                        .anyMatch(holder -> holder.holder().equals(lease.holder())
                                && holder.fencingToken() == lease.fencingToken()));
        assertThat(held).extracting(Lease::release).containsOnly(ReleaseOutcome.RELEASED);
        assertThat(wanted).allMatch(request -> rival.tryAcquire(request).isPresent());
    }

    @Test
    void leaderStaysLeaderInARestart() {
        List<String> events = new CopyOnWriteArrayList<>();
        LeaderElection.Listener listener = new LeaderElection.Listener() {
            @Override
            public void granted(String role, Lease leadership) {
                events.add("granted");
            }

            @Override
            public void revoked(String role, Lease leadership) {
                events.add("revoked");
            }
        };
        LeaderElection leader = closedAfterTheTest(new LeaderElection(engine(backend()), List.of("role"), listener));
        leader.start();
        await().until(() -> leader.isLeader("role"));
        LockEngine other = engine(backend());
        closedAfterTheTest(new LeaderElection(other, List.of("role"), listener)).start();
        await().until(() -> other.inspect("leader:role").waiters().size() == 1);

        restartWithoutData();

        await().ignoreExceptions()
                .until(() -> other.inspect("leader:role").waiters().size() == 1);
        assertThat(leader.isLeader("role")).isTrue();
        assertThat(events).containsExactly("granted");
    }

    @Test
    void thousandsOfLocksAreReclaimedInFewRequests() {
        RedisLockBackend holder = backend();
        List<LockGrant> grants =
                IntStream.range(0, 5_000)
                        .mapToObj(i -> holder.acquire(claim("lock-" + i, LONG, ZERO)))
                        .toList()
                        .stream()
                        .map(reply -> reply.join().orElseThrow())
                        .toList();
        failOver();
        Retry.untilReply(holder::check);
        long before = next.scriptCalls();

        assertThat(holder.renew(grants).join()).hasOnlyElementsOfType(Renewal.Renewed.class);

        assertThat(next.scriptCalls() - before).isLessThan(100);
        assertThat(next.stored.leftovers()).hasSize(5_000);
    }

    @Test
    void reclaimReplacesTheEarlierHolderOfALaggingReplica() {
        next.follow(redis);
        RedisLockBackend backend = backend();
        LockClaim earlier = claim("a", LONG, ZERO);
        LockClaim holder = claim("a", LONG, LONG);
        held(backend::acquire, earlier);
        var waiting = queued(backend::acquire, holder);
        await().until(() -> next.stored.isQueued(holder));
        next.commands().replicaofNoOne();
        backend.release(earlier, ZERO).join();
        LockGrant grant = waiting.join().orElseThrow();

        failOver();

        assertThat(renew(backend, grant)).isInstanceOf(Renewal.Renewed.class);
        assertThat(next.stored.isHeldBy(holder)).isTrue();
        assertThat(backend.release(holder, ZERO).join()).isTrue();
        assertThat(next.stored.leftovers()).isEmpty();
    }

    @Test
    void releaseInThePauseGivesAwayNoPermitThatIsStillToBeReclaimed() {
        next.follow(redis);
        RedisLockBackend backend = backend();
        List<LockClaim> claims =
                Stream.generate(() -> claim("a", LONG, LONG).shared(2)).limit(4).toList();
        claims.subList(0, 2).forEach(claim -> held(backend::acquire, claim));
        var third = queued(backend::acquire, claims.get(2));
        var fourth = queued(backend::acquire, claims.get(3));
        await().until(() -> next.stored.isQueued(claims.get(3)));
        next.commands().replicaofNoOne();
        backend.release(claims.get(0), ZERO).join();
        LockGrant lost = third.join().orElseThrow();
        failOver();
        await().until(() ->
                backend.isQueued("a") && !next.commands().pubsubChannels().isEmpty());

        assertThat(backend.release(claims.get(1), ZERO).join()).isTrue();

        assertThat(renew(backend, lost)).isInstanceOf(Renewal.Renewed.class);
        assertThat(fourth.join()).isPresent();
    }

    @Test
    void releaseOfAReadLockDoesNotWaitForThePause() {
        RedisLockBackend backend = backend();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO).shared(0));
        failOver();
        assertThat(renew(backend, grant)).isInstanceOf(Renewal.Renewed.class);
        var heldBack = backend.acquire(claim("b", LONG, ZERO));

        assertThat(backend.release(grant.claim(), ZERO).join()).isTrue();

        assertThat(backend.isQueued("a")).isTrue();
        assertThat(heldBack.join()).isPresent();
    }

    @Test
    void firstClaimAfterAFailoverFollowsTheReleaseThatWasLost() {
        next.follow(redis);
        RedisLockBackend backend = backend();
        LockClaim released = claim("a", LONG, ZERO);
        held(backend::acquire, released);
        await().until(() -> next.stored.isHeldBy(released));
        next.commands().replicaofNoOne();
        backend.release(released, ZERO).join();

        failOver();
        await().until(() -> !reported.isEmpty());

        assertThat(backend.acquire(claim("a", LONG, ZERO)).join()).isPresent();
    }

    @Test
    void locksOfOneHashSlotAreReclaimedInAnyOrder() {
        RedisLockBackend backend = backend();
        LockGrant first = held(backend::acquire, claim("a", LONG, ZERO));
        LockGrant second =
                held(backend::acquire, claim(redis.namesInSlotOf("a", 1).get(0), LONG, ZERO));

        failOver();

        assertThat(renew(backend, second)).isInstanceOf(Renewal.Renewed.class);
        assertThat(renew(backend, first)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void healthCheckInTheSameHashSlotPreventsNoReclaim() {
        RedisLockBackend backend = backend();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));
        LockTrial.handsOff(backend(next.uri), redis.namesInSlotOf("a", 1).get(0))
                .join();

        failOver();

        assertThat(renew(backend, grant)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void laterGrantOrForcedReleaseAtTheNewServerIsALoss() {
        RedisLockBackend backend = backend();
        LockGrant regranted = held(backend::acquire, claim("a", LONG, ZERO));
        LockGrant forced = held(backend::acquire, claim("b", LONG, ZERO));
        RedisLockBackend newcomer = backend(next.uri);
        LockClaim later = claim("a", LONG, ZERO);
        held(newcomer::acquire, later);
        newcomer.release(later, ZERO).join();
        newcomer.forceRelease("b").join();

        failOver();

        assertThat(renew(backend, regranted)).isInstanceOf(Renewal.NotHeld.class);
        assertThat(renew(backend, forced)).isInstanceOf(Renewal.NotHeld.class);
    }

    @Test
    void deletionAtAnUnchangedServerIsALossAndCausesNoPause() {
        RedisLockBackend backend = backend(redis.asUserOfLocks());
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));
        next.follow(redis); // changes the server's replication id
        redis.loseData();

        redis.commands().clientKill(KillArgs.Builder.typeNormal().skipme());

        assertThat(renew(backend, grant)).isInstanceOf(Renewal.NotHeld.class);
        assertThat(reported).containsOnly(ZERO);
    }

    @Test
    void deletionAfterTheReclaimIsALoss() {
        RedisLockBackend backend = backend();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));
        failOver();
        Renewal.Renewed renewed = (Renewal.Renewed) renew(backend, grant);

        next.loseData();

        LockGrant latest = new LockGrant(grant.claim(), grant.token(), grant.tokens(), renewed.validFromNanos(), LONG);
        assertThat(renew(backend, latest)).isInstanceOf(Renewal.NotHeld.class);
    }

    @Test
    void releasedLockIsNotReclaimed() {
        RedisLockBackend backend = backend();
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));
        failOver();
        Retry.untilReply(() -> backend.inspect("opens the next connection"));

        var renewal = backend.renew(List.of(grant));
        backend.release(grant.claim(), ZERO).join();
        renewal.join();

        assertThat(next.stored.leftovers()).isEmpty();
    }

    @Test
    void documentedUserReclaimsAndTokensKeepIncreasingOnASlowerClock() {
        next.asUserOfLocks();
        RedisLockBackend backend = backend(
                RedisURI.builder(redis.asUserOfLocks()).withPort(address.port()).build());
        long ahead = (System.currentTimeMillis() + LONG.toMillis()) * 1_000;
        redis.commands().set(redis.keys.ofLock("a").slotToken(), Long.toString(ahead), SetArgs.Builder.px(LONG));
        LockGrant grant = held(backend::acquire, claim("a", LONG, ZERO));

        failOver();

        assertThat(renew(backend, grant)).isInstanceOf(Renewal.Renewed.class);
        backend.release(grant.claim(), ZERO).join();
        assertThat(held(backend::acquire, claim("a", LONG, ZERO)).token()).isGreaterThan(grant.token());
    }

    @Test
    void healthCheckOvertakesTheClaimsThatAreHeldBack() {
        RedisLockBackend backend = backend();
        failOver();
        Retry.untilReply(() -> backend.inspect("opens the next connection"));
        await().until(() -> backend.isQueued("a"));

        var claim = backend.acquire(claim("a", LONG, ZERO));
        backend.check().join();

        assertThat(claim).isNotDone();
        assertThat(claim.join()).isPresent();
    }

    @Test
    void instanceThatStartsWhileRedisIsDownPausesToo() {
        address.goDown();
        RedisLockBackend backend = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", address.port())));
        backend.onPossibleLoss(reported::add);
        assertThat(backend.check()).failsWithin(TIMEOUT);

        address.restore();
        Retry.untilReply(backend::check);

        assertThat(reported).contains(Duration.ofSeconds(3));
    }
}
