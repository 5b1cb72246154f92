package io.distributedlock.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.distributedlock.Lease;
import io.distributedlock.LockInfo;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.jpa.FreshReads;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.job.DueTime;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.recipes.guide.PagedImport;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A note that is left inside a transaction is written after the commit and before the lock is released. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
class NoteInTransactionTests {

    private static final LockRequest IMPORT = LockRequest.of("import").waitTime(Duration.ZERO);
    private static final Instant MONDAY = Instant.parse("2026-12-21T01:00:00Z");

    private static final class Store extends ForwardingLockBackend {

        private final LockBackend memory = new InMemoryLockBackend();
        private volatile boolean failsWrites;
        private volatile boolean keepsNotes = true;
        private volatile Optional<String> noteAtRelease = Optional.empty();

        @Override
        protected LockBackend delegate() {
            return memory;
        }

        @Override
        public CompletableFuture<Optional<LockInfo.Note>> note(String name, long reader) {
            return keepsNotes
                    ? super.note(name, reader)
                    : CompletableFuture.failedFuture(new UnsupportedOperationException("no notes"));
        }

        @Override
        public CompletableFuture<Boolean> leaveNote(String name, long token, String text) {
            return failsWrites
                    ? CompletableFuture.failedFuture(new IllegalStateException("disk full"))
                    : super.leaveNote(name, token, text);
        }

        @Override
        public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
            noteAtRelease = text();
            return super.release(claim, keep);
        }

        Optional<String> text() {
            return memory.note("import", 0).join().map(LockInfo.Note::text);
        }
    }

    private final Store store = new Store();
    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final DataSourceTransactionManager transactions = new DataSourceTransactionManager(database);
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final LockEngine locks =
            LockEngine.builder(store).shutdownTimeout(Duration.ZERO).build();

    /** Wired manually, because an application context per test would be slow. */
    @BeforeEach
    void connectLocksAndTransactions() {
        EngineWiring.of(locks)
                .orElseThrow()
                .deferReleases(new SurroundingTransaction(
                        beans.getBeanProvider(TransactionAttributeSource.class), new FreshReads(false, null)));
        beans.registerSingleton("locks", locks);
        CommitCheck check = new CommitCheck(beans.getBeanProvider(LockManager.class));
        CommitCheckPostProcessor processor =
                new CommitCheckPostProcessor(() -> check, () -> new FreshReads(false, null));
        processor.postProcessAfterInitialization(locks, "locks");
        processor.postProcessAfterInitialization(transactions, "transactions");
    }

    @AfterEach
    void close() {
        locks.close();
        jdbc.execute("shutdown");
    }

    private void inTransaction(Consumer<TransactionStatus> work) {
        inTransaction(PROPAGATION_REQUIRED, work);
    }

    private void inTransaction(int propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(transactions);
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(work);
    }

    private static void afterCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callback.run();
            }
        });
    }

    @Test
    void lastTextIsWrittenAfterTheCommit() {
        try (Lease lease = locks.acquire(IMPORT)) {
            lease.leaveNote("0");
            inTransaction(_ -> {
                lease.leaveNote("");
                assertThat(lease.note()).isEmpty();
                try (Lease reentered = locks.acquire(IMPORT)) {
                    reentered.leaveNote("2");
                }
                assertThat(lease.note()).contains("2");
                assertThat(store.text()).contains("0");
            });
            assertThat(store.text()).contains("2");
        }
        assertThat(locks.held()).isEmpty();
    }

    @Test
    void rollbackDropsTheNote() {
        try (Lease lease = locks.acquire(IMPORT)) {
            lease.leaveNote("0");
            inTransaction(status -> {
                lease.leaveNote("1");
                status.setRollbackOnly();
            });
            assertThat(lease.note()).contains("0");
        }
        assertThat(locks.held()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "release", "async", "other thread"})
    void lockInsideATransactionIsKeptUntilTheNoteIsWritten(String how) {
        inTransaction(_ -> {
            Lease lease = switch (how) {
                case "async" -> locks.acquireAsync(IMPORT).join();
                case "other thread" ->
                    CompletableFuture.supplyAsync(() -> locks.acquire(IMPORT)).join();
                default -> locks.acquire(IMPORT);
            };
            lease.leaveNote("1");
            switch (how) {
                case "release" -> lease.release();
                case "other thread" -> CompletableFuture.runAsync(lease::close).join();
                default -> lease.close();
            }
            assertThat(locks.held()).hasSize(1);
            assertThat(store.text()).isEmpty();
        });
        assertThat(store.noteAtRelease).contains("1");
        assertThat(locks.held()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pendingNoteKeepsTheCallersDecisionAboutTheMinHoldTime(boolean waived) {
        inTransaction(_ -> {
            Lease lease = locks.acquire(IMPORT.minHoldTime(Duration.ofHours(1)));
            lease.leaveNote("1");
            if (waived) {
                lease.waiveMinHoldTime();
            }
            lease.release();
        });
        assertThat(locks.tryAcquire(IMPORT).isPresent()).isEqualTo(waived);
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED})
    void laterNoteOutsideTheSuspendedTransactionWins(int propagation) {
        try (Lease lease = locks.acquire(IMPORT)) {
            inTransaction(_ -> {
                lease.leaveNote("outer");
                inTransaction(propagation, _ -> {
                    assertThat(lease.note()).as("not committed yet").isEmpty();
                    lease.leaveNote("inner");
                });
                assertThat(store.text()).contains("inner");
                assertThat(lease.note()).contains("inner");
            });
            assertThat(store.text()).contains("inner");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NESTED})
    void rollbackOfAnInnerTransactionKeepsTheOuterNote(int propagation) {
        try (Lease lease = locks.acquire(IMPORT)) {
            inTransaction(_ -> {
                lease.leaveNote("outer");
                inTransaction(propagation, inner -> {
                    lease.leaveNote("inner");
                    inner.setRollbackOnly();
                });
                assertThat(lease.note()).contains("outer");
            });
            assertThat(store.text()).contains("outer");
        }
    }

    @Test
    void rollbackToASavepointBeforeTheFirstNoteDropsIt() {
        try (Lease lease = locks.acquire(IMPORT)) {
            inTransaction(status -> {
                Object savepoint = status.createSavepoint();
                inTransaction(PROPAGATION_NESTED, _ -> lease.leaveNote("1"));
                assertThat(lease.note()).contains("1");
                status.rollbackToSavepoint(savepoint);
            });
            assertThat(store.text()).isEmpty();
        }
    }

    @Test
    void noteOfACallbackAfterTheCommitSurvivesItsFailure() {
        try (Lease lease = locks.acquire(IMPORT)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> inTransaction(_ -> afterCommit(() -> {
                        lease.leaveNote("1");
                        throw new IllegalStateException("no mail server");
                    })));
            assertThat(store.text()).contains("1");
        }
    }

    @Test
    void lockThatIsLostBeforeTheCommitRollsBack() {
        try (Lease lease = locks.acquire(IMPORT)) {
            assertThatThrownBy(() -> inTransaction(_ -> {
                        lease.leaveNote("1");
                        Locking.lose("import", locks);
                    }))
                    .isInstanceOf(LockLostException.class);
            assertThat(store.text()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"was lost", "disk full"})
    void noteThatCannotBeWrittenAfterTheCommitIsLogged(String cause, CapturedOutput output) {
        try (Lease lease = locks.acquire(IMPORT)) {
            inTransaction(_ -> {
                lease.leaveNote("1");
                afterCommit(
                        cause.equals("was lost")
                                ? () -> Locking.lose("import", locks)
                                : () -> store.failsWrites = true);
            });
        }
        assertThat(output).containsPattern("Failed to write the note of lock 'import'.*" + cause);
        assertThat(store.text()).isEmpty();
        assertThat(locks.held()).isEmpty();
    }

    @Test
    void unknownOutcomeDropsTheNoteWithAWarning(CapturedOutput output) {
        TransactionTemplate failing = new TransactionTemplate(new DataSourceTransactionManager(database) {
            private static final long serialVersionUID = 1;

            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                throw new TransactionSystemException("connection reset");
            }
        });
        try (Lease lease = locks.acquire(IMPORT)) {
            assertThatThrownBy(() -> failing.executeWithoutResult(_ -> lease.leaveNote("1")))
                    .hasMessage("connection reset");
        }
        assertThat(output).contains("Dropped the note of lock 'import'");
        assertThat(store.text()).isEmpty();
        assertThat(locks.held()).isEmpty();
    }

    @Test
    void noteThatCanNeverBeWrittenIsRefusedAtOnce() {
        store.keepsNotes = false;
        try (Lease lease = locks.acquire(IMPORT);
                Lease shared = locks.acquire(LockRequest.of("catalog").shared())) {
            inTransaction(_ -> {
                assertThatIllegalArgumentException().isThrownBy(() -> lease.leaveNote("x".repeat(1_001)));
                assertThatIllegalStateException().isThrownBy(() -> shared.leaveNote("1"));
                assertThatThrownBy(() -> lease.leaveNote("1")).isInstanceOf(UnsupportedOperationException.class);
            });
        }
    }

    @Test
    void managersOfTheApplicationHaveSeparateNotes() {
        Store otherStore = new Store();
        Locking.application()
                .withBean(
                        "one",
                        LockManager.class,
                        () -> LockEngine.builder(new Store()).build())
                .withBean(
                        "other",
                        LockManager.class,
                        () -> LockEngine.builder(otherStore).build())
                .run(context -> {
                    inTransaction(_ -> {
                        try (Lease one = context.getBean("one", LockManager.class)
                                        .acquire(IMPORT);
                                Lease other = context.getBean("other", LockManager.class)
                                        .acquire(IMPORT)) {
                            other.leaveNote("other");
                            one.leaveNote("one");
                            assertThat(other.note()).contains("other");
                        }
                        assertThat(otherStore.text()).isEmpty();
                    });
                    assertThat(otherStore.noteAtRelease).contains("other");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void guidesJobStoresEachPageOnceAfterAFailure(boolean inOneTransaction) {
        jdbc.execute("create table page (number int)");

        Runnable failing = () -> runImport(MONDAY, 2);
        assertThatIllegalStateException()
                .isThrownBy(inOneTransaction ? () -> inTransaction(_ -> failing.run()) : failing::run);
        runImport(MONDAY, -1);

        assertThat(pages()).containsExactly(0, 1, 2, 3);
    }

    @Test
    void guidesJobIgnoresTheCheckpointOfAnotherDueTime() {
        jdbc.execute("create table page (number int)");

        assertThatIllegalStateException().isThrownBy(() -> runImport(MONDAY, 2));
        runImport(MONDAY.plus(Duration.ofDays(1)), -1);

        assertThat(pages()).containsExactly(0, 1, 0, 1, 2, 3);
    }

    private List<Integer> pages() {
        return jdbc.queryForList("select number from page order by _rowid_", Integer.class);
    }

    private void runImport(Instant dueTime, int failingPage) {
        PagedImport job = new PagedImport(locks, new TransactionTemplate(transactions), new PagedImport.Pages() {
            @Override
            public int count() {
                return 4;
            }

            @Override
            public void load(Instant due, int page) {
                jdbc.update("insert into page values (?)", page);
                if (page == failingPage) {
                    throw new IllegalStateException("unreadable page");
                }
            }
        });
        DueTime.callFor(dueTime, () -> {
            locks.withLock(IMPORT, job::load);
            return dueTime;
        });
    }

    @Test
    void commitListenerWithAnEarlyOrderSeesTheNote() {
        List<String> seen = new ArrayList<>();
        try (Lease lease = locks.acquire(IMPORT)) {
            inTransaction(_ -> {
                lease.leaveNote("1");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public int getOrder() {
                        return -1;
                    }

                    @Override
                    public void afterCompletion(int outcome) {
                        store.text().ifPresent(seen::add);
                    }
                });
            });
        }

        assertThat(seen).containsExactly("1");
    }
}
