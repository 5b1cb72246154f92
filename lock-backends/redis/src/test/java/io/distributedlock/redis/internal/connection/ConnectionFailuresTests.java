package io.distributedlock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Failures as Lettuce and Netty report them. */
class ConnectionFailuresTests {

    static Stream<Throwable> causes() {
        return Stream.of(
                new ConnectException("Connection refused: /127.0.0.1:1"),
                new UnknownHostException("Failed to resolve 'nowhere'").initCause(new Exception("Query failed")),
                new IllegalStateException("The credentials provider failed"),
                new SSLHandshakeException("PKIX path building failed").initCause(new Exception("no valid path")));
    }

    @ParameterizedTest
    @MethodSource("causes")
    void aFailedConnectionSaysWhy(Throwable cause) {
        assertThat(explained(cause)).hasMessage("Unable to connect to locks:1: " + cause.getMessage());
    }

    @Test
    void aRefusedConnectionIsExplained() {
        assertThat(explained(new RedisCommandExecutionException("WRONGPASS invalid username-password pair")))
                .hasMessageContaining("Redis replied WRONGPASS")
                .hasMessageContaining("user and password");
        assertThat(explained(new IllegalStateException("RedisHandshakeHandler not registered")))
                .hasMessageContaining("password")
                .hasMessageContaining("maxclients")
                .hasNoCause();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        LOADING Redis is loading the dataset in memory         | true  | true
        BUSY Redis is busy running a script                    | true  | true
        CLUSTERDOWN The cluster is down                        | true  | true
        READONLY You cannot write against a read only replica  | false | true
        MASTERDOWN Link with MASTER is down                    | false | true
        NOREPLICAS Not enough good replicas to write           | false | true
        WRONGPASS invalid username-password pair               | false | false
        NOAUTH Authentication required                         | false | false
        NOPERM No permissions to access a key                  | false | false
        OOM command not allowed                                | false | false
        MISCONF Redis is configured to save RDB snapshots      | false | false
        TRYAGAIN Multiple keys request during rehashing        | false | false
        CROSSSLOT Keys in request hash to different slots      | false | false
        MOVED 3999 127.0.0.1:6381                              | false | false
        ERR bad lua script for redis cluster                   | false | false
        ERR max number of clients reached                      | false | false
        DENIED Redis is running in protected mode              | false | false
        """)
    void anErrorReplyIsAnOutageOrARejection(String reply, boolean atFirst, boolean afterAGrant) {
        Throwable error = new RedisCommandExecutionException(reply);

        for (Throwable failure : List.of(error, explained(error))) {
            assertThat(ConnectionFailures.isOutage(failure, false)).isEqualTo(atFirst);
            assertThat(ConnectionFailures.isOutage(failure, true)).isEqualTo(afterAGrant);
        }
    }

    private static Throwable explained(Throwable cause) {
        return ConnectionFailures.explain(
                new RedisConnectionException("Unable to connect to locks/<unresolved>:1", cause), "Redis");
    }
}
