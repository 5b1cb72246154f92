package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("topologies")
class RedisSentinelExtensionTests {

    @RegisterExtension
    static final RedisSentinelExtension redis = new RedisSentinelExtension();

    @Test
    void aPrimaryThatCrashedIsReplacedAndReturnsAsAReplica() {
        int killed = redis.awaitPrimary(2);

        redis.kill(killed);

        assertThat(redis.awaitPrimary(1)).isNotEqualTo(killed);
        redis.start(killed);
        assertThat(redis.awaitPrimary(2)).isNotEqualTo(killed);
    }

    @Test
    void anIsolatedPrimaryIsReplacedWhileClientsStillReachIt() throws IOException {
        int isolated = redis.awaitPrimary(2);

        redis.isolate(isolated);

        assertThat(redis.awaitPrimary(1)).isNotEqualTo(isolated);
        assertThat(Wire.ask(redis.uri(isolated), "SET a b\r\n")).isEqualTo("+OK\r\n");
        redis.rejoin(isolated);
        assertThat(redis.awaitPrimary(2)).isNotEqualTo(isolated);
    }
}
