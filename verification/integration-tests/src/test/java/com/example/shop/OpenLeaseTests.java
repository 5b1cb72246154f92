package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A lease outlives its task on a thread where nothing marks the start of the next one. */
@Isolated
@ExtendWith(OutputCaptureExtension.class)
class OpenLeaseTests {

    private static final LockRequest IMPORT = LockRequest.of("import");
    private static final String STILL_OPEN = "close or unlock it even after a loss";
    private static final String MOVED = "may not have excluded concurrent work";

    static class Imports {

        @DistributedLock("import")
        public void run(Runnable work) {
            work.run();
        }
    }

    private final JdbcTransactionManager manager =
            new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    private final ApplicationContextRunner application =
            Locking.application(Imports.class).withBean(JdbcTransactionManager.class, () -> manager);

    private void commit() {
        new TransactionTemplate(manager).executeWithoutResult(_ -> {});
    }

    private static void closeOnAWorker(Lease lease) {
        CompletableFuture.runAsync(lease::close, worker -> new Thread(worker).start())
                .join();
    }

    @Test
    void lostLeaseSaysWhereItWasAcquiredAndToCloseIt() {
        application.run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            Lease lease = locks.acquire(IMPORT);
            Locking.lose("import", locks);

            assertThat(List.<Runnable>of(
                            this::commit, () -> locks.acquire(IMPORT), () -> locks.acquireAll(List.of(IMPORT))))
                    .allSatisfy(nextTask -> assertThatThrownBy(nextTask::run)
                            .isInstanceOf(LockLostException.class)
                            .hasMessageContainingAll(
                                    STILL_OPEN, "acquired at " + getClass().getName()));

            lease.close();
            commit();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void adviceNeedsNoRecordedPlace(boolean hasTemplate) {
        application.run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            try (Lease _ =
                    locks.acquire(hasTemplate ? IMPORT.template("import") : IMPORT.maxHoldTime(Duration.ofHours(1)))) {
                Locking.lose("import", locks);

                assertThatThrownBy(this::commit)
                        .hasMessageContaining(STILL_OPEN)
                        .hasMessageNotContaining("acquired at");
            }
        });
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // the assertion unlocks
    void annotationAndUnlockGetNoAdviceToClose() {
        application.run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            assertThatThrownBy(() -> context.getBean(Imports.class).run(() -> {
                        Locking.lose("import", locks);
                        commit();
                    }))
                    .isInstanceOf(LockLostException.class)
                    .hasMessageNotContaining(STILL_OPEN);

            Lock lock = locks.asLock("import");
            lock.lock();
            Locking.lose("import", locks);
            assertThatThrownBy(lock::unlock).hasMessageContaining("was lost").hasMessageNotContaining(STILL_OPEN);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void leaseThatAWorkerClosesAfterAReentryIsReportedOnce(int handed, CapturedOutput output) {
        application.run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            for (int i = 0; i < 3; i++) {
                LockRequest request = LockRequest.of("import:" + i);
                List<Lease> ofTwoTasks = List.of(locks.acquire(request), locks.acquire(request));
                closeOnAWorker(ofTwoTasks.get(handed));
                ofTwoTasks.get(1 - handed).close();
            }

            assertThat(output)
                    .containsOnlyOnce(MOVED)
                    .contains(
                            "Lock 'import:0'",
                            "the code is correct",
                            "acquireAsync",
                            "acquired at " + getClass().getName());
        });
    }

    @Test
    void harmlessHandOversAreSilent(CapturedOutput output) {
        application.run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            closeOnAWorker(locks.acquire(IMPORT));

            Lease reader = locks.acquire(IMPORT.shared());
            locks.acquire(IMPORT.shared()).close();
            closeOnAWorker(reader);

            Lease ofNoThread = locks.acquireAsync(IMPORT).join();
            assertThat(locks.tryAcquire(IMPORT)).isEmpty();
            closeOnAWorker(ofNoThread);

            assertThat(output).doesNotContain(MOVED);
        });
    }
}
