package io.distributedlock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.testserver.RedisSentinelExtension;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A holder must reach the new primary while the other instances still pause their claims. */
@Tag("topologies")
class HungPrimaryTests extends ClosingTests {

    @RegisterExtension
    static final RedisSentinelExtension SERVERS = new RedisSentinelExtension();

    private static final int SENTINEL = 3;

    @Test
    void anAttemptThatHangsAtTheFormerPrimaryIsRepeatedAtTheNewOne() throws IOException {
        SERVERS.disableAutomaticFailover();
        int former = SERVERS.awaitPrimary(2);
        RedisURI uri = RedisURI.create(SERVERS.uri());
        uri.setTimeout(Duration.ofSeconds(50));
        ConnectionProvider provider = closedAfterTheTest(ConnectionProvider.own(uri));
        SERVERS.pause(former);
        try {
            var connecting = CompletableFuture.supplyAsync(provider::connect, task -> new Thread(task).start());

            await().until(() -> SERVERS.run(SENTINEL, "SENTINEL FAILOVER main").equals("+OK"));

            await().until(() -> connecting.isDone() && !connecting.isCompletedExceptionally());
            assertThat(connecting.join().sync().configGet("port").get("port"))
                    .isNotEqualTo(Integer.toString(
                            RedisURI.create(SERVERS.uri(former)).getPort()));
        } finally {
            SERVERS.resume(former);
        }
    }
}
