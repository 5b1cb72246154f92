package io.distributedlock.redis;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.RedisServerExtension;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests with one server per class, which they may pause, kill and reconfigure. Each test has a separate namespace. */
public abstract class AbstractRedisTests extends ClosingTests {

    @RegisterExtension
    static final ServerOfClass SERVERS = new ServerOfClass((test, own) -> ((AbstractRedisTests) test).server = own);

    protected RedisServerExtension server;
    protected Redis redis;

    @BeforeEach
    final void openNamespace() {
        redis = closedAfterTheTest(new Redis(server.uri()));
    }

    /** Starts an acquire, and returns once the claim is queued. */
    protected final CompletableFuture<Optional<LockGrant>> queued(
            Function<LockClaim, CompletableFuture<Optional<LockGrant>>> acquire, LockClaim claim) {
        return redis.stored.queued(acquire, claim);
    }
}
