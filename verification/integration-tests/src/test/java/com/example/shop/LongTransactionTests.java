package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.adapter.LockManagerRegistry;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.engine.SimulatedEngines;
import io.distributedlock.internal.Environment;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction goes on after its code has closed a lock. Only the test moves the engine's clock. */
@Isolated
@ExtendWith(OutputCaptureExtension.class)
class LongTransactionTests {

    private static final LockRequest CREDITS = LockRequest.of("credits");

    static class Credits {

        @DistributedLock("credits")
        public void spend() {}
    }

    private final VirtualTime time = new VirtualTime();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private final LockEngine locks = SimulatedEngines.build(
            LockEngine.builder(new InMemoryLockBackend())
                    .leaseTime(Duration.ofHours(1))
                    .shutdownTimeout(Duration.ZERO),
            threads,
            Environment.withClocks(time::nanoTime, System::currentTimeMillis));
    private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:");
    private final JdbcTransactionManager manager = new JdbcTransactionManager(database);
    private final List<CompletableFuture<?>> waiters = new ArrayList<>();
    private final CapturedOutput output;
    private Credits annotated;

    LongTransactionTests(CapturedOutput output) {
        this.output = output;
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    /** @return the warnings about kept locks */
    private List<String> run(Runnable application) {
        int start = output.getAll().length();
        Locking.application(Credits.class)
                .withBean(LockEngine.class, () -> locks)
                .withBean(JdbcTransactionManager.class, () -> manager)
                .run(context -> {
                    annotated = context.getBean(Credits.class);
                    application.run();
                    waiters.forEach(CompletableFuture::join);
                });
        return output.getAll()
                .substring(start)
                .lines()
                .filter(line -> line.contains("stayed held"))
                .toList();
    }

    private void transaction(Runnable code) {
        new TransactionTemplate(manager).executeWithoutResult(_ -> code.run());
    }

    private List<String> runInTransaction(Runnable code) {
        return run(() -> transaction(code));
    }

    private void work(long millis) {
        time.advance(Duration.ofMillis(millis));
    }

    private void lockAndUnlock(Lock lock) {
        lock.lock();
        try {
            work(1);
        } finally {
            lock.unlock();
        }
    }

    private void anotherCallWaits(LockRequest request) {
        waiters.add(locks.acquireAsync(request.waitTime(Duration.ofHours(1))).thenAccept(Lease::close));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Lock", "LockRegistry", "withLock", "acquireAll", "reader"})
    void warnsOnceAfterASecondWhileAnotherCallWaits(String way) {
        Runnable code = () -> {
            switch (way) {
                case "Lock" -> lockAndUnlock(locks.asLock("credits"));
                case "LockRegistry" -> lockAndUnlock(new LockManagerRegistry(locks).obtain("credits"));
                case "withLock" -> locks.withLock(CREDITS, () -> work(1));
                case "reader" -> lockAndUnlock(locks.asReadWriteLock("credits").readLock());
                default ->
                    locks.acquireAll(List.of(CREDITS, LockRequest.of("other"))).close();
            }
            anotherCallWaits(CREDITS);
            work(1_000);
        };

        assertThat(run(() -> List.of(1, 2, 3).forEach(_ -> transaction(code))))
                .singleElement()
                .asString()
                .contains(
                        "Lock 'credits' stayed held for 1",
                        "another call wanted it",
                        "replace unlock()",
                        "LockRegistry")
                .contains("the transaction at " + getClass().getName() + ".transaction(")
                .contains("acquired at " + getClass().getName());
    }

    @Test
    void warnsAfterTenSecondsBecauseOtherInstancesMayWait() {
        assertThat(runInTransaction(() -> {
                    for (int i = 0; i < 300; i++) {
                        lockAndUnlock(locks.asLock("credits:" + i));
                    }
                    work(10_000);
                }))
                .singleElement()
                .asString()
                .doesNotContain("wanted");
    }

    /** The group is closed in reverse order, and only its first acquisitions are recorded. */
    @Test
    void largeGroupIsReportedOnce() {
        assertThat(runInTransaction(() -> {
                    locks.acquireAll(IntStream.range(0, 300)
                                    .mapToObj(i -> LockRequest.of("item:" + i))
                                    .toList())
                            .close();
                    work(10_000);
                }))
                .hasSize(1);
    }

    @Test
    void warnsForEachPlace() {
        assertThat(runInTransaction(() -> {
                    locks.acquire(CREDITS).close();
                    locks.acquire(LockRequest.of("stock")).close();
                    work(10_000);
                }))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"refused", "cancelled", "was waiting", "reader"})
    void everyKindOfCallerCounts(String caller) {
        assertThat(runInTransaction(() -> {
                    Lease lease = locks.acquire(CREDITS);
                    CompletableFuture<Lease> early = locks.acquireAsync(CREDITS.waitTime(Duration.ofHours(1)));
                    if (!caller.equals("was waiting")) {
                        early.cancel(false);
                    }
                    lease.close();
                    work(1_000);
                    switch (caller) {
                        case "refused" -> assertThat(isFree()).isFalse();
                        case "cancelled" ->
                            locks.acquireAsync(CREDITS.waitTime(Duration.ofHours(1)))
                                    .cancel(false);
                        case "reader" -> anotherCallWaits(CREDITS.shared());
                        default -> waiters.add(early.thenAccept(Lease::close));
                    }
                }))
                .hasSize(1);
    }

    @Test
    void cancelledCallCountsWhileTheCallbackThreadsAreBusy() {
        CompletableFuture<Void> committed = new CompletableFuture<>();

        assertThat(run(() -> {
                    transaction(() -> {
                        locks.acquire(CREDITS).close();
                        work(1_000);
                        threads.execute(committed::join);
                        threads.execute(committed::join);
                        locks.acquireAsync(CREDITS.waitTime(Duration.ofHours(1)))
                                .cancel(false);
                    });
                    committed.complete(null);
                }))
                .hasSize(1);
    }

    @Test
    void timeBetweenReentriesAddsUpAlsoBeforeARollback() {
        assertThat(run(() -> assertThatThrownBy(() -> transaction(() -> {
                            for (int i = 0; i < 5; i++) {
                                lockAndUnlock(locks.asLock("credits"));
                                work(2_000);
                            }
                            throw new IllegalStateException("rolled back");
                        }))
                        .hasMessage("rolled back")))
                .hasSize(1);
    }

    @Test
    void warningNamesTheOuterTransaction() {
        TransactionTemplate inner = new TransactionTemplate(manager);
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        assertThat(runInTransaction(() -> {
                    locks.acquire(CREDITS).close();
                    work(10_000);
                    inner.executeWithoutResult(_ -> locks.acquire(CREDITS).close());
                }))
                .singleElement()
                .asString()
                .contains(".transaction(");
    }

    @Test
    void shorterTransactionsAreSilent() {
        assertThat(run(() -> {
                    transaction(() -> {
                        lockAndUnlock(locks.asLock("credits"));
                        work(9_999);
                    });
                    transaction(() -> {
                        lockAndUnlock(locks.asLock("credits"));
                        anotherCallWaits(CREDITS);
                        work(999);
                    });
                }))
                .isEmpty();
    }

    @Test
    void slowCommitIsSilent() {
        assertThat(runInTransaction(() -> {
                    manager.addListener(new TransactionExecutionListener() {
                        @Override
                        public void beforeCommit(TransactionExecution committing) {
                            work(20_000);
                        }
                    });
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            work(20_000);
                        }
                    });
                    lockAndUnlock(locks.asLock("credits"));
                }))
                .isEmpty();
    }

    @Test
    void annotatedMethodIsSilent() {
        assertThat(runInTransaction(() -> {
                    annotated.spend();
                    work(20_000);
                }))
                .isEmpty();
    }

    @Test
    void timeUnderAnotherHandleDoesNotCount() {
        assertThat(runInTransaction(() -> {
                    lockAndUnlock(locks.asLock("credits"));
                    locks.withLock(CREDITS, () -> {
                        lockAndUnlock(locks.asLock("credits"));
                        work(20_000);
                    });
                }))
                .isEmpty();
    }

    @Test
    void readerDoesNotWantAnotherReadersLock() {
        assertThat(runInTransaction(() -> {
                    lockAndUnlock(locks.asReadWriteLock("credits").readLock());
                    anotherCallWaits(CREDITS.shared());
                    work(2_000);
                }))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Lease", "Lock", "LockRegistry"})
    void advisedFixFreesTheLockAndEndsTheWarning(String way) {
        assertThat(runInTransaction(() -> {
                    switch (way) {
                        case "Lease" -> releaseALease();
                        case "Lock" -> releaseALock(locks.asLock("credits"));
                        default -> releaseALock(new LockManagerRegistry(locks).obtain("credits"));
                    }
                    assertThat(isFree()).isTrue();
                    work(20_000);
                }))
                .isEmpty();
    }

    private void releaseALease() {
        Lease lease = locks.acquire(LockRequest.of("credits"));
        try {
            spendCredits();
        } finally {
            lease.release();
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // released through its lease
    private void releaseALock(Lock lock) {
        lock.lock();
        Lease lease = locks.current("credits").orElseThrow();
        try {
            spendCredits();
        } finally {
            lease.release();
        }
    }

    private void spendCredits() {
        assertThat(isFree()).isFalse();
    }

    private boolean isFree() {
        return locks.acquireAsync(CREDITS.waitTime(Duration.ZERO))
                .thenAccept(Lease::close)
                .handle((_, refusal) -> refusal == null)
                .join();
    }

    @Test
    void upgradeErrorNamesTheTransactionAndItsFixWorks() {
        runInTransaction(() -> {
            locks.acquire(CREDITS.shared()).release();
            locks.acquire(CREDITS).release();

            locks.acquire(CREDITS.shared()).close();
            assertThatThrownBy(() -> locks.acquire(CREDITS)).hasMessageContainingAll("transaction", "release()");
        });
    }
}
