package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.client.ConnectionFailureHints;
import io.lettuce.core.RedisConnectionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionFailureHintsTests {

    /** Lettuce reports TLS on only one side in these ways, and on a busy machine also a rejected login. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Connection closed prematurely",
                "the server closed the connection at once",
                "Connection reset",
                "Connection initialization timed out"
            })
    void connectionThatIsClosedDuringTheHandshakeMayBeARejectedLogin(String reason) {
        Exception failure = new RedisConnectionException("Unable to connect to redis:6379: " + reason);

        assertThat(new ConnectionFailureHints("lock.redis.url").remedy(failure))
                .contains("password", "TLS")
                .endsWith("lock.redis.url")
                .doesNotContain("Start the server");
    }
}
