package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.RedisServerExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A Redis that keeps its data is restarted while jobs run. */
@Tag("faults")
class RedisRestartTests extends ClosingTests {

    @RegisterExtension
    static final RedisServerExtension SERVER = RedisServerExtension.own().durable();

    private static final Duration BETWEEN_JOBS = Duration.ofMillis(100);
    private static final int JOBS_AFTERWARDS = 100;

    private static void job(LockEngine instance, String name) {
        try (Lease lease = instance.acquire(LockRequest.of(name))) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    private static void jobUnlessRedisIsDown(LockEngine instance, String name) {
        try {
            job(instance, name);
        } catch (LockBackendException _) {
            // The only failure that an outage may cause: no other job wants this lock.
        }
    }

    @ParameterizedTest
    @EnumSource
    void noJobFailsOnceRedisIsBack(ClientKind client) {
        Redis redis = closedAfterTheTest(new Redis(SERVER.uri()));
        List<LockEngine> instances = IntStream.range(0, 2)
                .mapToObj(_ -> closedAfterTheTest(client.backend(redis)))
                .map(backend -> closedAfterTheTest(LockEngine.builder(backend).build()))
                .toList();
        AtomicBoolean isBack = new AtomicBoolean();
        closedAfterTheTest(() -> isBack.set(true));
        Executor threads = task -> new Thread(task).start();
        Queue<CompletableFuture<Void>> loadJobs = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; !isBack.get(); i++) {
                        String name = "load-" + i;
                        loadJobs.add(CompletableFuture.runAsync(
                                () -> jobUnlessRedisIsDown(instances.get(name.hashCode() & 1), name), threads));
                        pass(BETWEEN_JOBS);
                    }
                },
                threads);
        pass(Duration.ofSeconds(1));
        SERVER.stop();
        pass(Duration.ofSeconds(3));
        SERVER.start();

        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < JOBS_AFTERWARDS; i++) {
            try {
                job(instances.get(i % 2), "job-" + i);
            } catch (RuntimeException e) {
                failures.add(e);
            }
            pass(BETWEEN_JOBS);
        }
        isBack.set(true);

        assertThat(load).succeedsWithin(TIMEOUT);
        assertThat(loadJobs).isNotEmpty().allSatisfy(job -> assertThat(job).succeedsWithin(TIMEOUT));
        assertThat(failures).isEmpty();
    }
}
