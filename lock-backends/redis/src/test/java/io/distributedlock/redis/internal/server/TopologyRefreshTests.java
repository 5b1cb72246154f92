package io.distributedlock.redis.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.models.partitions.Partitions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Parsing of replies to {@code CLUSTER NODES}. */
class TopologyRefreshTests {

    private static final RedisURI ASKED = RedisURI.create("redis://user:secret@10.0.0.1:7000");

    private static Partitions view(String... nodes) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < nodes.length; i++) {
            text.append("%040d ".formatted(i)).append(nodes[i]).append('\n');
        }
        return TopologyRefresh.view(text.toString(), ASKED);
    }

    private static List<String> addresses(Partitions view) {
        return ClusterTopology.masters(view).stream()
                .map(server -> server.getHost() + ":" + server.getPort())
                .toList();
    }

    @Test
    void aServerWhoseAddressIsUnknownIsLeftOut() {
        Partitions view = view(
                "10.0.0.1:7000@17000 myself,master - 0 0 3 connected 0-8000",
                ":0@0 master,noaddr - 1 1 1 disconnected",
                ":0@0,redis-7.example slave,noaddr - 1 1 1 disconnected",
                "10.0.0.2:7000@17000 master - 0 0 2 connected 8001-16383");

        assertThat(addresses(view)).containsExactly("10.0.0.1:7000", "10.0.0.2:7000");
        assertThat(view).hasSize(2);
    }

    @Test
    void aServerThatDoesNotKnowItsAddressHasTheOneAtWhichItReplied() {
        Partitions view = view(
                ":7000@17000 myself,master - 0 0 3 connected 0-8000",
                "10.0.0.2:7000@17000 master - 0 0 2 connected 8001-16383");

        assertThat(addresses(view)).containsExactly("10.0.0.1:7000", "10.0.0.2:7000");
        assertThat(view.getMasterBySlot(5)).isNotNull();
    }

    @Test
    void anAnnouncedHostNameIsUsed() {
        Partitions view = view("10.0.0.2:7001@17001,redis-2.example master - 0 0 2 connected 0-16383");

        assertThat(addresses(view)).containsExactly("redis-2.example:7001");
    }
}
