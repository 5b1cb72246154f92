package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RedisServerExtensionTests {

    @RegisterExtension
    static final RedisServerExtension ephemeral = RedisServerExtension.own();

    @RegisterExtension
    static final RedisServerExtension durable = RedisServerExtension.embedded().durable();

    @Test
    void aDedicatedRedisRuns() {
        assertThat(Wire.ask(ephemeral.uri(), "PING\r\n")).isEqualTo("+PONG\r\n");
        assertThat(ephemeral.flavour())
                .contains(" server v=")
                .endsWith(ephemeral.uri().substring(8));
    }

    @Test
    void theEmbeddedRedisRuns() {
        assertThat(durable.flavour()).startsWith("Redis server v=6.2").contains("embedded");
        assertThat(Wire.ask(durable.uri(), "INFO server\r\n")).contains("redis_version:6.2");
    }

    @Test
    void aDurableRedisKeepsItsDataOverACrash() {
        Wire.ask(durable.uri(), "SET a kept\r\n");

        durable.kill();
        assertThat(Wire.ask(durable.uri(), "PING\r\n")).contains("Exception");
        durable.start();

        assertThat(Wire.ask(durable.uri(), "GET a\r\n")).contains("kept");
    }

    @Test
    void anyOtherRedisLosesItsDataInARestart() {
        Wire.ask(ephemeral.uri(), "SET a gone\r\n");

        ephemeral.restart();

        assertThat(Wire.ask(ephemeral.uri(), "GET a\r\n")).isEqualTo("$-1\r\n");
    }

    @Test
    void aPausedRedisDoesNotReply() {
        ephemeral.pause();
        try {
            assertThat(Wire.ask(ephemeral.uri(), "PING\r\n", Duration.ofMillis(500)))
                    .contains("SocketTimeoutException");
        } finally {
            ephemeral.resume();
        }
        assertThat(Wire.ask(ephemeral.uri(), "PING\r\n")).isEqualTo("+PONG\r\n");
    }

    @Test
    void aSharedRedisCannotBeRestarted() {
        assertThatThrownBy(RedisServerExtension.any()::restart).hasMessageContaining("RedisServerExtension.own()");
    }
}
