package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoConnectionPoolClearedException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.MongoNodeIsRecoveringException;
import com.mongodb.MongoNotPrimaryException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoSocketException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterId;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerConnectionState;
import com.mongodb.connection.ServerDescription;
import com.mongodb.connection.ServerId;
import com.mongodb.connection.ServerType;
import java.net.ConnectException;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class MongoFailuresTests {

    private static final ServerAddress ADDRESS = new ServerAddress("127.0.0.1");
    private static final ClusterDescription UP = servers(
            ServerDescription.builder().ok(true).type(ServerType.STANDALONE).state(ServerConnectionState.CONNECTED));

    private static ClusterDescription servers(ServerDescription.Builder server) {
        return new ClusterDescription(
                ClusterConnectionMode.SINGLE,
                ClusterType.STANDALONE,
                List.of(server.address(ADDRESS).build()));
    }

    private static ClusterDescription failingWith(Exception cause) {
        return servers(ServerDescription.builder()
                .state(ServerConnectionState.CONNECTING)
                .exception(cause));
    }

    private static BsonDocument code(int code) {
        return new BsonDocument("code", new BsonInt32(code));
    }

    static Stream<Arguments> errors() {
        ClusterDescription down = failingWith(new ConnectException());
        MongoTimeoutException noServer = new MongoTimeoutException("Timed out while waiting for a server");
        MongoTimeoutException noConnection =
                new MongoTimeoutException("Timed out after 3000 ms while waiting for a connection to server");
        MongoSocketException broken = new MongoSocketException("Prematurely reached end of stream", ADDRESS);
        return Stream.concat(
                Stream.of(
                        arguments(noServer, down, true, true),
                        arguments(noServer, failingWith(new SSLHandshakeException("PKIX")), false, false),
                        arguments(noConnection, down, true, true),
                        arguments(noConnection, UP, false, false),
                        arguments(broken, UP, true, true),
                        arguments(
                                new MongoConnectionPoolClearedException(new ServerId(new ClusterId(), ADDRESS), null),
                                UP,
                                true,
                                true),
                        arguments(
                                new MongoExecutionTimeoutException(50, "operation exceeded time limit"),
                                UP,
                                true,
                                true),
                        arguments(new MongoNodeIsRecoveringException(code(91), ADDRESS), UP, true, true),
                        arguments(new MongoNotPrimaryException(code(10107), ADDRESS), UP, false, true),
                        arguments(new MongoCommandException(code(13), ADDRESS), UP, false, false),
                        arguments(
                                new MongoSecurityException(
                                        MongoCredential.createMongoX509Credential(),
                                        "Exception authenticating",
                                        broken),
                                UP,
                                false,
                                false)),
                Stream.of(6, 7, 89, 133, 9001)
                        .map(code -> arguments(new MongoCommandException(code(code), ADDRESS), UP, true, true)));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void errorIsAnOutageOrARejection(
            Exception error, ClusterDescription servers, boolean atFirst, boolean afterAGrant) {
        assertThat(MongoFailures.isOutage(error, servers, false)).isEqualTo(atFirst);
        assertThat(MongoFailures.isOutage(error, servers, true)).isEqualTo(afterAGrant);
    }
}
