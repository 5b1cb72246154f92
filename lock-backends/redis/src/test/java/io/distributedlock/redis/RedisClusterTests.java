package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.DaemonThreads;
import io.distributedlock.internal.Environment;
import io.distributedlock.redis.internal.connection.RedisAddress;
import io.distributedlock.simulation.SimulatedCpu;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.RedisClusterExtension;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks on several servers, and locks that migrate between them. */
@Tag("topologies")
class RedisClusterTests extends ClosingTests {

    /** A Cluster may need 10 s to elect a new primary. */
    private static final Duration FAILOVER = Duration.ofSeconds(30);

    @RegisterExtension
    static final RedisClusterExtension CLUSTER = new RedisClusterExtension(3);

    private RedisCluster redis;
    private RedisLockBackend one;
    private RedisLockBackend two;

    @BeforeEach
    void open() {
        CLUSTER.awaitStable();
        redis = closedAfterTheTest(new RedisCluster(CLUSTER.uris()));
        one = closedAfterTheTest(redis.backend());
        two = closedAfterTheTest(redis.backendOfApplication());
    }

    private RedisCommands<String, String> at(RedisURI server) {
        RedisClient client = closedAfterTheTest(RedisClient.create(server));
        return client.connect().sync();
    }

    private CompletableFuture<Optional<LockGrant>> queued(RedisLockBackend backend, LockClaim claim) {
        return redis.stored.queued(backend::acquire, claim);
    }

    private SlotMove slotMove(String name) {
        RedisURI source = redis.serverOf(name);
        RedisURI target = redis.masters().stream()
                .filter(server -> server.getPort() != source.getPort())
                .findFirst()
                .orElseThrow();
        return new SlotMove(redis.slotOf(name), at(source), target, at(target));
    }

    /** Returns one lock name per server. */
    private List<String> names() {
        return redis.masters().stream().map(server -> redis.nameAt(server)).toList();
    }

    private static int placeOf(RedisURI server) {
        return CLUSTER.uris().indexOf(RedisAddress.of(server));
    }

    @Test
    void aSubscriptionAtOneServerGetsTheMessagesOfAll() {
        for (String name : names()) {
            LockClaim first = claim(name, LONG, LONG);
            LockClaim second = claim(name, LONG, LONG);
            LockGrant held = held(one::acquire, first);
            CompletableFuture<Optional<LockGrant>> waiting = queued(two, second);

            assertThat(one.release(first, Duration.ZERO).join()).isTrue();

            // Without the notification, the claim would retry only at the end of the lease.
            assertThat(waiting).succeedsWithin(FAILOVER);
            LockGrant next = waiting.join().orElseThrow();
            assertThat(next.token()).isGreaterThan(held.token());
            assertThat(next.lease()).isEqualTo(LONG);
            assertThat(two.release(second, Duration.ZERO).join()).isTrue();
        }
        assertThat(redis.stored.leftovers()).isEmpty();
    }

    @Test
    void silentShardHoldsBackNoClaimOfAnotherInACpuShortage() {
        SimulatedCpu cpu = new SimulatedCpu(System::nanoTime);
        RedisLockBackend backend = closedAfterTheTest(RedisLockBackend.clusterBuilder(redis.masters())
                .namespace(redis.namespace)
                .build(
                        DaemonThreads.timer("test-timer"),
                        Environment.withClocks(System::nanoTime, System::currentTimeMillis, cpu)));
        List<String> names = names();
        held(backend::acquire, claim(names.get(0), LONG, LONG));
        int silent = placeOf(redis.serverOf(names.get(0)));
        cpu.reportShortage(LONG);
        CLUSTER.pause(silent);
        try {
            await().until(() -> {
                var _ = backend.acquire(claim(names.get(0), LONG, LONG));
                return backend.isQueued(names.get(0));
            });

            var healthy = backend.acquire(claim(names.get(1), LONG, LONG));

            assertThat(backend.isQueued(names.get(1))).isFalse();
            assertThat(healthy).succeedsWithin(FAILOVER);
        } finally {
            CLUSTER.resume(silent);
        }
    }

    @Test
    void aDeadWaiterIsSkippedAfterItsClaimTime() {
        String name = names().get(0);
        LockClaim first = claim(name, LONG, LONG);
        held(one::acquire, first);
        RedisLockBackend gone = redis.backend();
        queued(gone, claim(name, LONG, LONG));
        LockClaim second = claim(name, LONG, Duration.ofSeconds(20));
        CompletableFuture<Optional<LockGrant>> waiting = queued(two, second);
        gone.close();

        one.release(first, Duration.ZERO).join();

        assertThat(waiting).succeedsWithin(FAILOVER).matches(Optional::isPresent);
    }

    @Test
    void aSilentServerDoesNotDelayRenewalsAtOthers() {
        List<String> names = names();
        List<LockGrant> grants = names.stream()
                .map(name -> held(one::acquire, claim(name, Duration.ofSeconds(4), LONG)))
                .toList();
        int silent = placeOf(redis.serverOf(names.get(1)));
        List<Renewal> renewals;
        CLUSTER.pause(silent);
        try {
            renewals = one.renew(grants).join();
        } finally {
            CLUSTER.resume(silent);
        }
        assertThat(renewals.get(0)).isInstanceOf(Renewal.Renewed.class);
        assertThat(renewals.get(1)).isInstanceOf(Renewal.Unknown.class);
        assertThat(renewals.get(2)).isInstanceOf(Renewal.Renewed.class);
        await().atMost(FAILOVER)
                .ignoreExceptions()
                .until(() -> at(redis.serverOf(names.get(1))).ping(), "PONG"::equals);
    }

    @Test
    void leasesAtOtherServersAreKeptWhileOneIsSilent() {
        List<String> names = names();
        Duration lease = Duration.ofSeconds(6);
        List<LockGrant> grants = names.stream()
                .map(name -> held(one::acquire, claim(name, lease, LONG)))
                .toList();
        CLUSTER.pause(placeOf(redis.serverOf(names.get(0))));
        try {
            for (int round = 0; round < 4; round++) {
                // After half of the lease, it would be too late for the next renewal.
                List<Renewal> renewals = one.renew(grants)
                        .orTimeout(lease.dividedBy(2).toMillis(), TimeUnit.MILLISECONDS)
                        .join();
                assertThat(renewals.get(0)).isInstanceOf(Renewal.Unknown.class);
                assertThat(renewals.get(2)).isInstanceOf(Renewal.Renewed.class);
            }
        } finally {
            CLUSTER.resume(placeOf(redis.serverOf(names.get(0))));
        }
    }

    @Test
    void theOutageOfOneShardLimitsOnlyItsOwnCalls() {
        List<String> names = names();
        int silent = placeOf(redis.serverOf(names.get(0)));
        try (LockEngine locks = LockEngine.builder(one)
                .maxWaitingCallsInOutage(1)
                .shutdownTimeout(Duration.ZERO)
                .build()) {
            LockRequest healthy = LockRequest.of(names.get(1)).waitTime(Duration.ofSeconds(1));
            LockRequest failing = LockRequest.of(names.get(0)).waitTime(Duration.ofSeconds(1));
            locks.acquire(healthy).close();
            List<RedisCommands<String, String>> others =
                    CLUSTER.uris().stream().map(uri -> at(RedisURI.create(uri))).toList();
            others.forEach(node -> node.configSet("cluster-replica-no-failover", "yes"));
            others.forEach(node -> node.configSet("cluster-require-full-coverage", "no"));
            CLUSTER.pause(silent);
            try {
                await().atMost(FAILOVER).pollInterval(Duration.ofMillis(200)).until(() -> {
                    locks.acquire(healthy).close();
                    return locks.acquireAsync(failing)
                            .handle((_, failure) -> String.valueOf(failure))
                            .getNow("")
                            .contains("in-outage");
                });

                locks.acquire(healthy).close();
            } finally {
                CLUSTER.resume(silent);
                others.forEach(node -> node.configSet("cluster-replica-no-failover", "no"));
            }
        }
    }

    @Test
    void aSilentServerDoesNotDelayNewClients() {
        String name = names().get(0);
        int hung = placeOf(redis.serverOf(names().get(1)));
        CLUSTER.pause(hung);
        try {
            for (int i = 0; i < 5; i++) {
                RedisLockBackend fresh = closedAfterTheTest(redis.backendOfApplication());
                LockClaim claim = claim(name, LONG, LONG);
                assertThat(fresh.acquire(claim)).succeedsWithin(FAILOVER).matches(Optional::isPresent);
                assertThat(fresh.release(claim, Duration.ZERO).join()).isTrue();
            }
        } finally {
            CLUSTER.resume(hung);
        }
    }

    @Test
    void aLockStaysHeldWhileItsHashSlotMoves() {
        String name = names().get(0);
        LockClaim first = claim(name, LONG, LONG);
        LockGrant held = held(one::acquire, first);
        LockClaim second = claim(name, LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = queued(two, second);
        SlotMove move = slotMove(name);

        move.begin();
        assertThat(one.renew(List.of(held)).join().get(0)).isInstanceOf(Renewal.Renewed.class);
        move.keys();
        assertThat(one.renew(List.of(held)).join().get(0))
                .as("renewed at the server to which the slot moves, after ASKING")
                .isInstanceOf(Renewal.Renewed.class);
        move.end();
        redis.refreshTopology();

        assertThat(one.release(first, Duration.ZERO).join()).isTrue();
        assertThat(waiting).succeedsWithin(FAILOVER);
        assertThat(waiting.join().orElseThrow().token()).isGreaterThan(held.token());
        assertThat(two.release(second, Duration.ZERO).join()).isTrue();
        assertThat(redis.stored.leftovers()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aSoleSharedHolderIsRenewedWhileItsHashSlotMoves(int permits) {
        String name = names().get(0);
        LockGrant gone = held(one::acquire, claim(name, LONG, LONG).shared(permits));
        one.release(gone.claim(), Duration.ZERO).join();
        LockGrant held = held(one::acquire, claim(name, LONG, LONG).shared(permits));
        SlotMove move = slotMove(name);

        move.begin();
        CompletableFuture<List<Renewal>> atSource = settled(one.renew(List.of(held, gone)));
        move.keys();
        CompletableFuture<List<Renewal>> atTarget = settled(one.renew(List.of(held, gone)));
        move.end();
        redis.refreshTopology();

        assertThat(atSource.join()).hasExactlyElementsOfTypes(Renewal.Renewed.class, Renewal.NotHeld.class);
        assertThat(atTarget.join()).hasExactlyElementsOfTypes(Renewal.Renewed.class, Renewal.NotHeld.class);
    }

    @Test
    void severalSharedHoldersAreRenewedWhileTheirKeysAreOnOneServer() {
        String name = names().get(0);
        List<LockGrant> readers = List.of(
                held(one::acquire, claim(name, LONG, LONG).shared(0)),
                held(one::acquire, claim(name, LONG, LONG).shared(0)));
        SlotMove move = slotMove(name);

        move.begin();
        CompletableFuture<List<Renewal>> atSource = settled(one.renew(readers));
        move.key(redis.keys.lock(name));
        CompletableFuture<List<Renewal>> apart = settled(one.renew(readers));
        move.keys();
        CompletableFuture<List<Renewal>> atTarget = settled(one.renew(readers));
        move.end();
        redis.refreshTopology();

        assertThat(atSource.join()).hasOnlyElementsOfType(Renewal.Renewed.class);
        assertThat(apart)
                .as("neither renewed nor lost")
                .failsWithin(FAILOVER)
                .withThrowableThat()
                .withMessageContaining("is migrating");
        assertThat(atTarget.join()).hasOnlyElementsOfType(Renewal.Renewed.class);
    }

    /** Waits without throwing, so that a failure leaves no slot open for the other tests. */
    private static <T> CompletableFuture<T> settled(CompletableFuture<T> result) {
        await().atMost(FAILOVER).until(result::isDone);
        return result;
    }

    @Test
    void theLastTokenMovesWithItsHashSlot() {
        String name = names().get(0);
        long ahead = Duration.ofDays(40_000).toMillis() * 1_000;
        at(redis.serverOf(name)).set(redis.keys.ofLock(name).slotToken(), Long.toString(ahead));

        slotMove(name).all();
        redis.refreshTopology();

        assertThat(held(one::acquire, claim(name, LONG, LONG)).token()).isEqualTo(ahead + 1);
    }

    @Test
    void tokensGrowAcrossAFailover() {
        List<String> names = names();
        List<Long> tokens = new ArrayList<>();
        int dead = placeOf(redis.serverOf(names.get(2)));
        LockClaim elsewhere = claim(names.get(0), LONG, LONG);
        LockGrant kept = held(one::acquire, elsewhere);
        LockClaim first = claim(names.get(2), Duration.ofSeconds(5), LONG);
        tokens.add(held(one::acquire, first).token());
        CompletableFuture<Optional<LockGrant>> waiting = queued(two, claim(names.get(0), LONG, LONG));

        CLUSTER.kill(dead);
        try {
            await().atMost(FAILOVER)
                    .until(() -> Retry.untilReply(() -> one.acquire(claim(names.get(2), LONG, Duration.ZERO)))
                            .map(grant -> tokens.add(grant.token()))
                            .orElse(false));
            assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
            Renewal renewal = await().atMost(FAILOVER)
                    .until(() -> one.renew(List.of(kept)).join().get(0), reply -> !(reply instanceof Renewal.Unknown));
            assertThat(renewal).isInstanceOf(Renewal.Renewed.class);
            assertThat(one.release(elsewhere, Duration.ZERO).join()).isTrue();
            assertThat(waiting).succeedsWithin(FAILOVER).matches(Optional::isPresent);
        } finally {
            startAsReplica(dead);
        }
    }

    @Test
    void idleInstanceWritesItsRecordBackAfterAFailover() {
        String name = names().get(1);
        one.release(held(one::acquire, claim(name, LONG, Duration.ZERO)).claim(), Duration.ZERO)
                .join();
        one.announceJobRecord(name, true);
        one.leaveNote(name, 1, "done").join();
        RedisCommands<String, String> primary = at(redis.serverOf(name));
        RedisCommands<String, String> promoted = at(redis.replicaOf(name));
        primary.del(redis.keys.note(name));
        await().atMost(FAILOVER).until(() -> primary.waitForReplication(1, 100) == 1);
        int dead = placeOf(redis.serverOf(name));

        CLUSTER.kill(dead);
        try {
            await().atMost(FAILOVER)
                    .ignoreExceptions()
                    .until(() -> promoted.get(redis.keys.note(name)).endsWith(" done"));
        } finally {
            startAsReplica(dead);
        }
    }

    private void startAsReplica(int place) {
        CLUSTER.start(place);
        RedisCommands<String, String> replica =
                at(RedisURI.create(CLUSTER.uris().get(place)));
        await().atMost(FAILOVER)
                .ignoreExceptions()
                .until(() -> replica.info("replication").contains("master_link_status:up"));
        redis.refreshTopology();
    }

    /** The second failover leads back to a node whose connection has stayed open. */
    @Test
    void lockIsReclaimedAfterEachFailoverToAReplicaThatLacksIt() {
        String name = names().get(0);
        LockGrant grant = held(one::acquire, claim(name, LONG, Duration.ZERO));
        for (int round = 0; round < 2; round++) {
            RedisCommands<String, String> replica = at(redis.replicaOf(name));
            await().atMost(FAILOVER)
                    .until(() -> replica.keys(redis.keys.lock(name)).size() == 1);
            replica.configSet("replica-read-only", "no");
            replica.flushall();
            replica.configSet("replica-read-only", "yes");
            promote(replica);

            Renewal.Renewed renewed =
                    (Renewal.Renewed) one.renew(List.of(grant)).join().get(0);

            assertThat(replica.get(redis.keys.lock(name))).contains(" " + grant.token() + " ");
            grant = new LockGrant(grant.claim(), grant.token(), grant.tokens(), renewed.validFromNanos(), LONG);
        }
    }

    @Test
    void releaseThatAFailoverHasLostIsRepeated() {
        String name = names().get(0);
        LockClaim released = claim(name, Duration.ofHours(1), Duration.ZERO);
        held(one::acquire, released);
        String value = at(redis.serverOf(name)).get(redis.keys.lock(name));
        one.release(released, Duration.ZERO).join();
        at(redis.serverOf(name)).set(redis.keys.lock(name), value); // as on a replica that lags

        promote(at(redis.replicaOf(name)));

        await().until(() -> one.acquire(claim(name, LONG, Duration.ZERO)).join().isPresent());
    }

    private static void promote(RedisCommands<String, String> replica) {
        await().atMost(FAILOVER)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    if (replica.role().get(0).equals("master")) {
                        return true;
                    }
                    replica.clusterFailover(false);
                    return false;
                });
        CLUSTER.awaitStable();
    }

    @Test
    void aGrantFailsWhileNoReplicaHasIt() {
        RedisLockBackend careful = closedAfterTheTest(redis.minReplicaAcks(1).backend());
        for (String name : names()) {
            LockClaim claim = claim(name, LONG, LONG);
            held(careful::acquire, claim);
            RedisCommands<String, String> replica = at(redis.replicaOf(name));
            replica.readOnly();
            assertThat(replica.get(redis.keys.lock(name))).startsWith(claim.holder());
            assertThat(careful.release(claim, Duration.ZERO).join()).isTrue();
        }
        String name = names().get(0);
        int silent = placeOf(redis.replicaOf(name));
        CLUSTER.pause(silent);
        try {
            assertThat(careful.acquire(claim(name, LONG, LONG)))
                    .failsWithin(FAILOVER)
                    .withThrowableThat()
                    .withMessageContaining("min-replica-acks is 1");
        } finally {
            CLUSTER.resume(silent);
        }
    }

    private RedisLockBackend backendWithTheDocumentedPermissions(String user) {
        for (String uri : CLUSTER.uris()) {
            Acl.setDocumentedClusterUser(at(RedisURI.create(uri)), user, redis.namespace);
        }
        RedisURI address = RedisURI.create(CLUSTER.uris().get(0));
        address.setCredentialsProvider(new StaticCredentialsProvider(user, "secret".toCharArray()));
        return closedAfterTheTest(redis.backend(address));
    }

    @Test
    void theDocumentedPermissionsAreEnoughWhileAHashSlotMoves() {
        RedisLockBackend limited = backendWithTheDocumentedPermissions("moving-" + redis.slotOf("a"));
        String name = names().get(0);
        LockGrant held = held(limited::acquire, claim(name, LONG, LONG));
        SlotMove move = slotMove(name);

        move.begin();
        move.keys();
        CompletableFuture<List<Renewal>> atTarget = settled(limited.renew(List.of(held)));
        move.end();
        redis.refreshTopology();

        assertThat(atTarget.join()).hasExactlyElementsOfTypes(Renewal.Renewed.class);
    }

    @Test
    void theDocumentedPermissionsAreEnoughInACluster() {
        String user = "locks-" + redis.slotOf("a");
        RedisLockBackend limited = backendWithTheDocumentedPermissions(user);
        for (String name : names()) {
            LockClaim first = claim(name, LONG, LONG);
            LockGrant held = held(limited::acquire, first);
            CompletableFuture<Optional<LockGrant>> waiting = queued(limited, claim(name, LONG, LONG));
            assertThat(limited.renew(List.of(held)).join().get(0)).isInstanceOf(Renewal.Renewed.class);
            assertThat(limited.release(first, Duration.ZERO).join()).isTrue();
            assertThat(waiting).succeedsWithin(FAILOVER).matches(Optional::isPresent);
        }
        assertThat(limited.check().join().findings()).noneMatch(finding -> finding.contains("slots"));
        // The default user has no password here, so a connection without credentials would work too.
        assertThat(redis.masters())
                .allSatisfy(master -> assertThat(at(master).clientList().lines())
                        .anyMatch(client -> client.contains("user=" + user) && client.contains("cmd=eval")));
    }

    @Test
    void theHealthCheckReportsTheWorstServer() {
        at(redis.masters().get(1)).configSet("maxmemory", "100mb");
        at(redis.masters().get(1)).configSet("maxmemory-policy", "allkeys-lru");
        try {
            assertThat(one.check().join().findings())
                    .anySatisfy(finding -> assertThat(finding).contains("maxmemory-policy is allkeys-lru"));
        } finally {
            at(redis.masters().get(1)).configSet("maxmemory-policy", "noeviction");
            at(redis.masters().get(1)).configSet("maxmemory", "0");
        }
        assertThat(one.check().join().findings())
                .noneMatch(finding -> finding.contains("maxmemory") || finding.contains("coverage"));
        at(redis.masters().get(2)).configSet("cluster-require-full-coverage", "yes");
        assertThat(one.check().join().findings())
                .anySatisfy(finding -> assertThat(finding).contains("cluster-require-full-coverage is yes"));
        at(redis.masters().get(2)).configSet("cluster-require-full-coverage", "no");
        assertThat(one.check().join().roundTrip()).isPositive();
    }

    @Test
    void aLockOfAnotherServerFailsWithAHintAtTheCluster() {
        RedisURI first = redis.masters().get(0);
        String elsewhere = redis.nameAt(redis.masters().get(1));
        RedisLockBackend alone = closedAfterTheTest(redis.backendOfOneServer(first));
        await("progress")
                .atMost(FAILOVER)
                .untilAsserted(() -> assertThat(alone.acquire(claim(elsewhere, LONG, LONG)))
                        .failsWithin(FAILOVER)
                        .withThrowableThat()
                        .withMessageContaining("one of the servers of a Redis Cluster")
                        .withMessageContaining("redis-cluster://"));
    }

    @Test
    void healthCheckOfOneOfSeveralShardsFailsEveryTime() {
        for (RedisURI shard : redis.masters()) {
            RedisLockBackend alone = closedAfterTheTest(redis.backendOfOneServer(shard));
            for (int check = 0; check < 20; check++) {
                assertThat(alone.check())
                        .failsWithin(FAILOVER)
                        .withThrowableThat()
                        .withMessageContaining("redis-cluster://");
            }
        }
    }
}
