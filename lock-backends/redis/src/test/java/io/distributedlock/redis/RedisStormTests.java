package io.distributedlock.redis;

import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.TcpProxy;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A primary and a replica behind one address, as with a Kubernetes service. */
@Tag("faults")
class RedisStormTests extends ClosingTests implements StormTests {

    @RegisterExtension
    static final RedisNodesExtension SERVERS = new RedisNodesExtension(2);

    private List<Redis> servers;
    private TcpProxy address;
    private int primary;

    /** @param arguments URL of the server, namespace */
    public static void main(String[] arguments) throws Exception {
        StormProcess.run(RedisLockBackend.builder(RedisURI.create(arguments[0]))
                .namespace(arguments[1])
                .build());
    }

    @Override
    public Store store() throws IOException {
        Redis first = closedAfterTheTest(new Redis(SERVERS.uris().get(0)));
        servers = List.of(first, closedAfterTheTest(first.at(SERVERS.uris().get(1))));
        first.commands().replicaofNoOne(); // a retry finds the roles that the first attempt left
        servers.get(1).follow(first);
        address = closedAfterTheTest(new TcpProxy(first.uri.getPort()));
        return Store.of(() -> servers.get(primary).stored.leftovers(), "redis://" + address.address(), first.namespace)
                .withFault("failover", this::failOver)
                .withLossyFault("restart without data", this::restart)
                .withFault("stall", this::stall)
                .withFault("loss of the subscriptions", this::killSubscriptions);
    }

    private void killSubscriptions() {
        servers.get(primary).commands().clientKill(KillArgs.Builder.typePubsub());
    }

    private void restart() {
        SERVERS.kill(primary);
        SERVERS.start(primary);
        servers.get(1 - primary).follow(servers.get(primary));
    }

    private void stall() {
        SERVERS.pause(primary);
        pass(Duration.ofSeconds(1));
        SERVERS.resume(primary);
    }

    /**
     * The replica catches up before it is promoted, so nothing is lost. Open connections stay with the former primary.
     */
    private void failOver() {
        Redis former = servers.get(primary);
        Redis next = servers.get(1 - primary);
        if (Redis.isVersion60(former.commands())) {
            failOverByHand(former, next);
        } else {
            failOverByCommand(former, next);
        }
        primary = 1 - primary;
        address.redirectTo(next.uri.getPort());
    }

    private static void failOverByCommand(Redis former, Redis next) {
        ProtocolKeyword failover = () -> "FAILOVER".getBytes(StandardCharsets.US_ASCII);
        // The server rejects the command during another failover, and before its replica has reconnected.
        await().atMost(LONG).ignoreExceptionsInstanceOf(RedisException.class).until(() -> {
            if (isPrimary(former)) {
                former.commands()
                        .dispatch(failover, new StatusOutput<>(StringCodec.UTF8), new CommandArgs<>(StringCodec.UTF8));
            }
            return isPrimary(next) && !isPrimary(former);
        });
    }

    /** Redis 6.0 has no FAILOVER, and cannot pause writes. So it refuses scripts until the replica has caught up. */
    private static void failOverByHand(Redis former, Redis next) {
        await().atMost(LONG).until(() -> former.commands().info("replication").contains("state=online"));
        Acl.setUser(former.commands(), "default", "-eval -evalsha");
        former.commands().set("marker", ""); // WAIT covers only the writes up to this connection's last one
        await().atMost(LONG).until(() -> former.commands().waitForReplication(1, 100) == 1);
        next.commands().replicaofNoOne();
        former.commands().replicaof(next.uri.getHost(), next.uri.getPort());
        Acl.setUser(former.commands(), "default", "+@all");
    }

    private static boolean isPrimary(Redis server) {
        return server.commands().role().get(0).equals("master");
    }
}
