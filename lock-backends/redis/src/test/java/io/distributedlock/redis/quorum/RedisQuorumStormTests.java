package io.distributedlock.redis.quorum;

import io.distributedlock.redis.Redis;
import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server that restarts without its data causes no violation. */
@Tag("topologies")
class RedisQuorumStormTests implements StormTests {

    @RegisterExtension
    static final RedisNodesExtension SERVERS = new RedisNodesExtension(3);

    private int restarts;

    /** @param arguments comma-separated URLs of the servers, namespace */
    public static void main(String[] arguments) throws Exception {
        StormProcess.run(RedisQuorumLockBackend.builder(
                        Stream.of(arguments[0].split(",")).map(RedisURI::create).toList())
                .namespace(arguments[1])
                .maxLeaseTime(StormProcess.LEASE)
                .build());
    }

    @Override
    public Store store() {
        try (Redis first = new Redis(SERVERS.uris().get(0))) {
            for (String uri : SERVERS.uris()) {
                first.at(uri).old().close();
            }
            return Store.of(() -> leftovers(first), String.join(",", SERVERS.uris()), first.namespace)
                    .withoutNotes()
                    .withoutQueue()
                    .withFault("restart without data", this::restartNext);
        }
    }

    private static List<String> leftovers(Redis first) {
        List<String> all = new ArrayList<>();
        for (String uri : SERVERS.uris()) {
            try (Redis server = first.at(uri)) {
                all.addAll(server.stored.leftovers());
            }
        }
        return all;
    }

    private void restartNext() {
        int server = restarts++ % SERVERS.uris().size();
        SERVERS.kill(server);
        SERVERS.start(server);
    }
}
