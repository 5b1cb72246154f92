package io.distributedlock.redis;

import io.distributedlock.testserver.RedisSentinelExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormTests;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replication is asynchronous, so a failover may lose notes, and grants that their holders must then reclaim. */
@Tag("topologies")
class RedisSentinelStormTests extends ClosingTests implements StormTests {

    @RegisterExtension
    static final RedisSentinelExtension SERVERS = new RedisSentinelExtension();

    /** @param arguments URL of the Sentinels, namespace */
    public static void main(String[] arguments) throws Exception {
        RedisStormTests.main(arguments);
    }

    @Override
    public Store store() throws IOException {
        SERVERS.disableAutomaticFailover();
        Redis first = closedAfterTheTest(new Redis(SERVERS.uri(0)));
        return Store.of(() -> leftovers(first), SERVERS.uri(), first.namespace)
                .withoutProxies()
                .withLossyFault("failover", SERVERS::failOver);
    }

    private static List<String> leftovers(Redis first) {
        try (Redis primary = first.at(SERVERS.uri(SERVERS.awaitPrimary(0)))) {
            return primary.stored.leftovers();
        }
    }
}
