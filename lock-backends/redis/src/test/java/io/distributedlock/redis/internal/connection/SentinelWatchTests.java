package io.distributedlock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.redis.Redis;
import io.distributedlock.testserver.RedisSentinelExtension;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.sentinel.api.sync.RedisSentinelCommands;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sentinels that disagree about the primary. */
@Tag("topologies")
class SentinelWatchTests extends ClosingTests {

    @RegisterExtension
    static final RedisSentinelExtension SERVERS = new RedisSentinelExtension();

    private static final int SERVERS_OF_DATA = 3;

    /** Long enough that a stall of the machine triggers no failover: these tests trigger their own. */
    private static final String DOWN_AFTER_MILLIS = "60000";

    private int primary;
    private RedisURI uri;

    @BeforeEach
    void preventAutomaticFailovers() {
        uri = RedisURI.create(SERVERS.uri());
        for (int number = 0; number < 3; number++) {
            sentinel(number).set("main", "down-after-milliseconds", DOWN_AFTER_MILLIS);
        }
        awaitPrimary();
    }

    private void awaitPrimary() {
        primary = SERVERS.awaitPrimary(SERVERS_OF_DATA - 1);
    }

    private RedisSentinelCommands<String, String> sentinel(int number) {
        RedisClient client =
                closedAfterTheTest(RedisClient.create(uri.getSentinels().get(number)));
        return client.connectSentinel().sync();
    }

    /** Retries on a new connection, because a Sentinel that reconfigures a server disconnects all its clients. */
    private static void configure(int server, String option, String value) {
        await().ignoreExceptionsInstanceOf(RedisException.class).until(() -> {
            try (Redis redis = new Redis(SERVERS.uri(server))) {
                return "OK".equals(redis.commands().configSet(option, value));
            }
        });
    }

    private static int port(int server) {
        return RedisURI.create(SERVERS.uris().get(server)).getPort();
    }

    private static int portOf(StatefulRedisConnection<String, String> connection) {
        return Integer.parseInt(connection.sync().configGet("port").get("port"));
    }

    /** The provider closes new connections while it leaves a primary, and so does a server that is reconfigured. */
    private static int portOfNextConnection(ConnectionProvider provider) {
        return await().ignoreExceptionsInstanceOf(RedisException.class)
                .until(() -> portOf(provider.connect()), _ -> true);
    }

    /** A Sentinel refuses until it has recent information about a replica. */
    private static void startFailover(RedisSentinelCommands<String, String> leader) {
        await().ignoreExceptionsInstanceOf(RedisCommandExecutionException.class)
                .until(() -> "OK".equals(leader.failover("main")));
    }

    /** The Sentinel that leads a failover lists the old primary until all replicas follow the new one. */
    @Test
    void thePrimaryIsLeftBeforeTheFailoverHasEnded() {
        int slow = (primary + 1) % SERVERS_OF_DATA;
        configure(slow, "replica-priority", "0");
        RedisSentinelCommands<String, String> leader = sentinel(0);
        await().until(
                        () -> leader.replicas("main"),
                        replicas -> replicas.stream().anyMatch(replica -> "0".equals(replica.get("slave-priority"))));
        configure(slow, "masterauth", "wrong");
        leader.set("main", "failover-timeout", "60000");
        RedisURI byLeader = RedisURI.create(SERVERS.uri());
        byLeader.getSentinels().subList(1, 3).clear();
        ConnectionProvider provider = provider(byLeader);
        StatefulRedisConnection<String, String> before = provider.connect();
        assertThat(portOf(before)).isEqualTo(port(primary));
        try {
            startFailover(leader);

            await().atMost(Duration.ofSeconds(20)).until(() -> !before.isOpen());
            assertThat(portOfNextConnection(provider)).isNotEqualTo(port(primary));
            assertThat(leader.master("main")).containsEntry("port", Integer.toString(port(primary)));
        } finally {
            configure(slow, "masterauth", "secret");
            configure(slow, "replica-priority", "100");
            leader.set("main", "failover-timeout", "5000");
        }
    }

    @Test
    void aSentinelThatIsBehindIsNotFollowed() {
        monitor(0, (primary + 1) % SERVERS_OF_DATA);
        try {
            assertFirstConnectionLeadsToPrimary(provider(uri));
        } finally {
            monitor(0, primary);
        }
    }

    /** The first poll gets only the wrong reply, the second a tie, and the third all replies. */
    @Test
    void aSentinelThatIsBehindIsNotFollowedBecauseItRepliesFirst() {
        monitor(0, (primary + 1) % SERVERS_OF_DATA);
        List<Integer> others = List.of(SERVERS_OF_DATA + 1, SERVERS_OF_DATA + 2);
        others.forEach(SERVERS::pause);
        CompletableFuture<?> resumed =
                CompletableFuture.allOf(resumeAfter(1_300, others.get(0)), resumeAfter(2_400, others.get(1)));
        try {
            assertFirstConnectionLeadsToPrimary(provider(uri));
        } finally {
            resumed.join();
            monitor(0, primary);
        }
    }

    private static CompletableFuture<?> resumeAfter(int millis, int server) {
        return CompletableFuture.runAsync(
                () -> SERVERS.resume(server), CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
    }

    /** After three polls of a second each, the provider follows the Sentinels that have replied so far. */
    private void assertFirstConnectionLeadsToPrimary(ConnectionProvider provider) {
        long start = System.nanoTime();
        int reached = portOfNextConnection(provider);
        boolean gaveUp = reached != port(primary) && System.nanoTime() - start >= TimeUnit.SECONDS.toNanos(3);
        if (gaveUp) {
            throw new ConditionTimeoutException("The other Sentinels did not reply within three polls");
        }
        assertThat(reached).isEqualTo(port(primary));
    }

    @Test
    void aSentinelThatIsBehindIsNotFollowedWhileTheOthersAreSilent() {
        startFailover(sentinel(1));
        int former = primary;
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            awaitPrimary();
            return primary != former;
        });
        RedisURI oneSentinel = RedisURI.create(SERVERS.uri());
        oneSentinel.getSentinels().subList(1, 3).clear();
        StatefulRedisConnection<String, String> byAll = provider(uri).connect();
        StatefulRedisConnection<String, String> byOne = provider(oneSentinel).connect();
        assertThat(List.of(portOf(byAll), portOf(byOne))).containsOnly(port(primary));
        try {
            sentinel(1).remove("main");
            sentinel(2).remove("main");
            monitor(0, former);
            RedisSentinelCommands<String, String> behind = sentinel(0);

            assertThroughout(
                    Duration.ofSeconds(3),
                    () -> assertThat(List.of(byAll, byOne)).allMatch(StatefulRedisConnection::isOpen));
            await("Sentinels that were reinstalled")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        // A replica may still deliver an old announcement of the others, which corrects this Sentinel.
                        if (!Integer.toString(port(former))
                                .equals(behind.master("main").get("port"))) {
                            monitor(0, former);
                        }
                        return !byOne.isOpen();
                    });
            assertThat(byAll.isOpen()).isTrue();
        } finally {
            for (int number = 0; number < 3; number++) {
                monitor(number, primary);
            }
        }
    }

    @Test
    void aPrimaryThatTheClientDiscoveredIsLeftWhenTheSentinelsReply() {
        assumeFalse(
                Redis.isVersion60(
                        closedAfterTheTest(new Redis(SERVERS.uri(primary))).commands()),
                "The Sentinels of Redis 6.0 have no ACL");
        int other = (primary + 1) % SERVERS_OF_DATA;
        // All at once: a Sentinel that remembers an earlier failover would correct the others.
        for (int number = 0; number < 3; number++) {
            sentinel(number).remove("main");
        }
        monitor(1, primary);
        monitor(2, primary);
        monitor(0, other);
        ConnectionProvider provider = provider(uri);
        try {
            assertFirstConnectionLeadsToPrimary(provider);
            changePermissions("-sentinel|masters");
            await().until(() -> portOfNextConnection(provider) == port(other));
            StatefulRedisConnection<String, String> found = provider.connect();

            changePermissions("+sentinel|masters");

            await().until(() -> !found.isOpen());
            assertThat(portOfNextConnection(provider)).isEqualTo(port(primary));
        } finally {
            changePermissions("+sentinel|masters");
            monitor(0, primary);
        }
    }

    /** Without permission to list primaries, only the lookup of a single primary gets a reply. */
    private void changePermissions(String rule) {
        for (String sentinel : SERVERS.uris().subList(SERVERS_OF_DATA, 2 * SERVERS_OF_DATA)) {
            CommandArgs<String, String> user = new CommandArgs<>(StringCodec.UTF8)
                    .add("SETUSER")
                    .add("default")
                    .add(rule);
            closedAfterTheTest(new Redis(sentinel))
                    .commands()
                    .dispatch(CommandType.ACL, new StatusOutput<>(StringCodec.UTF8), user);
        }
    }

    private ConnectionProvider provider(RedisURI sentinels) {
        return closedAfterTheTest(ConnectionProvider.own(sentinels));
    }

    /** Resets a Sentinel's state, including the epoch of the last failover. */
    private void monitor(int sentinel, int server) {
        RedisSentinelCommands<String, String> commands = sentinel(sentinel);
        if (!commands.masters().isEmpty()) {
            commands.remove("main");
        }
        commands.monitor("main", "127.0.0.1", port(server), 2);
        Map.of(
                        "auth-user", "peer",
                        "auth-pass", "secret",
                        "down-after-milliseconds", DOWN_AFTER_MILLIS,
                        "failover-timeout", "5000")
                .forEach((option, value) -> commands.set("main", option, value));
    }
}
