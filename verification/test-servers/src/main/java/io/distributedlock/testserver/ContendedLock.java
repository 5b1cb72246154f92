package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.DaemonThreads;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Four instances that keep acquiring one lock. Its lease and wait time outlast the test, so a claim that a fault leaves
 * behind stops them all.
 */
public final class ContendedLock implements AutoCloseable {

    /** What a test does to the store. */
    public interface Step {
        void run() throws Exception;
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final LockRequest LOCK =
            LockRequest.of("contended").leaseTime(Duration.ofMinutes(10)).waitTime(Duration.ofMinutes(10));

    private final List<LockBackend> backends = new ArrayList<>();
    private final List<LockEngine> engines = new ArrayList<>();
    private final List<AtomicLong> grants = new ArrayList<>();
    private volatile boolean closed;

    public ContendedLock(Callable<LockBackend> connect) throws Exception {
        while (engines.size() < 4) {
            LockBackend backend = connect.call();
            LockEngine engine = LockEngine.builder(backend)
                    .localHandOffs(0)
                    .shutdownTimeout(Duration.ZERO)
                    .build();
            AtomicLong count = new AtomicLong();
            backends.add(backend);
            engines.add(engine);
            grants.add(count);
            DaemonThreads.start("contender", () -> contend(engine, count));
        }
        awaitTurnOfEach();
    }

    private void contend(LockEngine engine, AtomicLong count) {
        while (!closed) {
            try (Lease _ = engine.acquire(LOCK)) {
                count.incrementAndGet();
                LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
            } catch (LockException _) {
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            }
        }
    }

    /** Waits until each instance has acquired the lock twice more: the first time may have begun earlier. */
    public void awaitTurnOfEach() {
        List<Long> before = grants.stream().map(AtomicLong::get).toList();
        await("a turn of each instance")
                .atMost(TIMEOUT)
                .until(() -> IntStream.range(0, grants.size())
                        .allMatch(i -> grants.get(i).get() > before.get(i) + 1));
    }

    /** Makes the store refuse writes for 2 s, and expects the lock to work afterwards. */
    public void surviveReadOnlyPhase(Step begin, Step end) throws Exception {
        begin.run();
        try {
            await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
        } finally {
            end.run();
        }
        awaitTurnOfEach();
    }

    @Override
    public void close() {
        closed = true;
        engines.forEach(LockEngine::close);
        backends.forEach(LockBackend::close);
    }
}
