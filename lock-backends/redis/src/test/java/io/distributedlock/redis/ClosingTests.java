package io.distributedlock.redis;

import io.distributedlock.redis.internal.connection.LazyClient;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.lettuce.core.AbstractRedisClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;

/** Tests that close what they open. */
public abstract class ClosingTests {

    /** A duration that never expires during a test. */
    protected static final Duration LONG = Duration.ofSeconds(60);

    /** The timeout for results that are expected immediately, with room for a busy machine. */
    protected static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    static {
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
    }

    @AfterEach
    final void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            AutoCloseable next = opened.pop();
            if (next instanceof AbstractRedisClient client) {
                LazyClient.shutDown(client); // its close() can hang
            } else {
                next.close();
            }
        }
    }

    /** Registers a resource to close after the test. Resources are closed in reverse order. */
    protected final <T extends AutoCloseable> T closedAfterTheTest(T made) {
        opened.push(made);
        return made;
    }

    /** Acquires the lock, and returns the grant. */
    protected static LockGrant held(
            Function<LockClaim, CompletableFuture<Optional<LockGrant>>> acquire, LockClaim claim) {
        return acquire.apply(claim).join().orElseThrow();
    }

    /**
     * Repeats an assertion for this long, and fails at its first violation. Awaitility's {@code during} would start
     * over.
     */
    protected static void assertThroughout(Duration time, Runnable assertion) {
        long end = System.nanoTime() + time.toNanos();
        Awaitility.await().timeout(time.plus(TIMEOUT)).until(() -> {
            assertion.run();
            return System.nanoTime() - end >= 0;
        });
    }

    /** Sleeps, because leases expire by the server's clock, which tests cannot advance. */
    protected static void pass(Duration time) {
        Awaitility.await().timeout(time.plus(TIMEOUT)).pollDelay(time).until(() -> true);
    }
}
