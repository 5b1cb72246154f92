package io.distributedlock.redis;

import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests whose backends connect to an address that can move from one server to the next. */
abstract class AbstractFailoverTests extends AbstractRedisTests {

    @RegisterExtension
    static final ServerOfClass NEXT_SERVERS =
            new ServerOfClass((test, own) -> ((AbstractFailoverTests) test).nextServer = own);

    /** The pauses that the backends have reported; zero for a closed connection. */
    final List<Duration> reported = new CopyOnWriteArrayList<>();

    private RedisServerExtension nextServer;
    TcpProxy address;
    Redis next;

    @BeforeEach
    void openAddress() throws IOException {
        address = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        next = closedAfterTheTest(redis.at(nextServer.uri()));
        closedAfterTheTest(() -> next.commands().replicaofNoOne());
    }

    RedisLockBackend backend() {
        return backend(RedisURI.create("127.0.0.1", address.port()));
    }

    RedisLockBackend backend(RedisURI uri) {
        RedisLockBackend backend = closedAfterTheTest(redis.backend(uri));
        backend.onPossibleLoss(reported::add);
        backend.check().join();
        return backend;
    }

    void failOver() {
        address.redirectTo(next.uri.getPort());
        address.cut();
    }

    void restartWithoutData() {
        server.kill();
        server.start();
    }

    static Renewal renew(RedisLockBackend backend, LockGrant grant) {
        return await().ignoreExceptions()
                .until(() -> backend.renew(List.of(grant)).join().get(0), reply -> !(reply instanceof Renewal.Unknown));
    }
}
