package io.distributedlock.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.testkit.FaultyLockBackend;
import io.distributedlock.testkit.FaultyLockBackend.Fault;
import io.distributedlock.testkit.FaultyLockBackend.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.locks.LockRegistry;

@Tag("integrations")
class AdapterTests {

    private final FaultyLockBackend store = new FaultyLockBackend(new InMemoryLockBackend());
    private final LockEngine locks =
            LockEngine.builder(store).shutdownTimeout(Duration.ZERO).build();
    private final LockRegistry<Lock> registry = new LockManagerRegistry(locks);
    private final LockProvider provider = new LockManagerProvider(locks);

    @AfterEach
    void close() {
        locks.close();
        store.close();
    }

    @Test
    void registryLocksByTheStringFormOfTheKey() throws Exception {
        registry.executeLocked(7L, () -> {
            assertThat(locks.inspect("7").holders()).hasSize(1);
            assertThat(elsewhere(() -> registry.obtain("7").tryLock())).isFalse();
        });
        assertThat(elsewhere(() -> registry.obtain("7").tryLock())).isTrue();
    }

    @Test
    void registryRejectsAKeyWithSeveralStringForms() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.obtain(new Object()))
                .withMessageContaining("The key of the lock is a java.lang.Object, which declares no toString()");
    }

    @Test
    void registryRejectsAKeyThatIsTooLong() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.obtain("x".repeat(513)))
                .withMessageContaining("512");
    }

    @Test
    void providerGrantsALockOnceAtATime() {
        SimpleLock lock = provider.lock(job("report", "0s")).orElseThrow();
        assertThat(provider.lock(job("report", "0s"))).isEmpty();
        lock.unlock();
        assertThat(provider.lock(job("report", "0s"))).isPresent();
    }

    @Test
    void jobOfTheProviderIsNotReportedAsStuck() {
        SimpleLock lock = provider.lock(job("report", "0s")).orElseThrow();

        assertThat(EngineWiring.diagnosticsOf(locks).orElseThrow().longestHold())
                .isZero();
        assertThat(locks.inspect("report").holders().get(0).info().thread()).endsWith("(job)");
        lock.unlock();
    }

    @Test
    void providerKeepsALockForAtLeastItsTime() {
        provider.lock(job("report", "1m")).orElseThrow().unlock();
        assertThat(provider.lock(job("report", "0s"))).isEmpty();
    }

    @Test
    void providerExtendsALockUntilItIsLost() {
        SimpleLock lock = provider.lock(job("report", "0s")).orElseThrow();
        Optional<SimpleLock> longer = lock.extend(Duration.ofHours(3), Duration.ZERO);
        assertThat(longer).isPresent();
        locks.forceRelease("report");
        assertThat(longer.orElseThrow().extend(Duration.ofHours(3), Duration.ZERO))
                .isEmpty();
    }

    @Test
    void jobDoesNotRunWhileTheStoreIsDown() {
        store.inject(Operation.ACQUIRE, Fault.NOT_SENT);
        Runnable job = () -> {
            throw new AssertionError("ran without a lock");
        };
        assertThatExceptionOfType(LockBackendException.class)
                .isThrownBy(() -> new DefaultLockingTaskExecutor(provider).executeWithLock(job, job("report", "0s")));
    }

    @Test
    void annotatedMethodsShareTheLock() {
        try (var _ = locks.acquire(LockRequest.of("report"))) {
            provider.lock(job("report", "0s")).orElseThrow().unlock();
            assertThat(elsewhere(() -> provider.lock(job("report", "0s")))).isEmpty();
        }
        assertThat(provider.lock(job("report", "0s"))).isPresent();
    }

    private static LockConfiguration job(String name, String least) {
        return new LockConfiguration(
                Instant.now(),
                name,
                Duration.ofHours(2),
                Duration.parse("PT" + least.toUpperCase(java.util.Locale.ROOT)));
    }

    private static <T> T elsewhere(java.util.function.Supplier<T> work) {
        return CompletableFuture.supplyAsync(work).join();
    }
}
