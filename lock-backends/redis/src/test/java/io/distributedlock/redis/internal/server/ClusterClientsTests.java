package io.distributedlock.redis.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class ClusterClientsTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @Test
    void replacedClientIsShutDownWithoutTheMonitorThatItsThreadsMayNeed() {
        RedisURI uri = RedisURI.create(redis.uri());
        String caller = Thread.currentThread().getName();
        CompletableFuture<List<String>> monitors = new CompletableFuture<>();
        try (RedisClusterClient first = RedisClusterClient.create(uri);
                RedisClusterClient second = RedisClusterClient.create(uri)) {
            AtomicReference<RedisClusterClient> application = new AtomicReference<>(first);
            try (ClusterClients clients = ClusterClients.given(application::get)) {
                RedisClient replaced = clients.forServers();
                replaced.connect(uri).addListener(new RedisConnectionStateListener() {
                    @Override
                    public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
                        monitors.complete(monitorsOf(caller));
                    }
                });
                application.set(second);

                assertThat(clients.forServers()).isNotSameAs(replaced);

                assertThat(monitors).succeedsWithin(Duration.ofSeconds(30));
                assertThat(monitors.join()).doesNotContain(ClusterClients.class.getName());
            }
        }
    }

    private static List<String> monitorsOf(String thread) {
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(true, false))
                .filter(info -> info.getThreadName().equals(thread))
                .flatMap(info -> Stream.of(info.getLockedMonitors()))
                .map(MonitorInfo::getClassName)
                .toList();
    }
}
