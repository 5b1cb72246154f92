package io.distributedlock.redis;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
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

    /** Does not run out in a test. */
    protected static final Duration LONG = Duration.ofSeconds(60);

    /** Limits the wait for what comes at once, however busy the machine is. */
    protected static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    static {
        Awaitility.setDefaultTimeout(PATIENCE);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
    }

    @AfterEach
    final void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    /** Closes the last one first. */
    protected final <T extends AutoCloseable> T closedAfterTheTest(T made) {
        opened.push(made);
        return made;
    }

    /** Asks, and returns the grant. */
    protected static LockGrant held(
            Function<LockClaim, CompletableFuture<Optional<LockGrant>>> acquire, LockClaim claim) {
        return acquire.apply(claim).join().orElseThrow();
    }

    /** Repeats an assertion for this long, and fails at its first violation. Awaitility's {@code during} would start over. */
    protected static void assertThroughout(Duration time, Runnable assertion) {
        long end = System.nanoTime() + time.toNanos();
        Awaitility.await().timeout(time.plus(PATIENCE)).until(() -> {
            assertion.run();
            return System.nanoTime() - end >= 0;
        });
    }

    /** Lets real time pass: leases end by the clock of the server, which no test can move. */
    protected static void pass(Duration time) {
        Awaitility.await().timeout(time.plus(PATIENCE)).pollDelay(time).until(() -> true);
    }
}
