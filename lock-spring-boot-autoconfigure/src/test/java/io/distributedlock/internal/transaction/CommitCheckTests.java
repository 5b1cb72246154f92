package io.distributedlock.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;

import io.distributedlock.Lease;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.LossReason;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.jpa.FreshReads;
import io.distributedlock.memory.InMemoryLockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A lock loss before the commit rolls the transaction back; a later loss is reported. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated
class CommitCheckTests {

    private static final String SHORT = "100ms";

    static class Stock {

        @Autowired
        LockManager locks;

        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        PlatformTransactionManager transactions;

        @Autowired
        Steps steps;

        @Transactional
        @DistributedLock(name = "stock", maxHoldTime = SHORT)
        public void loseBeforeTheCommit() {
            write();
            lose();
        }

        @Transactional(readOnly = true)
        @DistributedLock(name = "stock", maxHoldTime = SHORT)
        public void loseWhileReading() {
            lose();
        }

        @Transactional
        @DistributedLock(name = "stock", maxHoldTime = SHORT, onLoss = OnLoss.IGNORE)
        public void loseAndIgnore() {
            write();
            lose();
        }

        @DistributedLock(name = "stock", maxHoldTime = SHORT)
        public void loseInATemplate() {
            new TransactionTemplate(transactions).executeWithoutResult(_ -> loseBeforeTheCommitOf(this::write));
        }

        @DistributedLock(name = "stock", maxHoldTime = SHORT)
        public void loseInANestedTransaction() {
            TransactionTemplate nested = new TransactionTemplate(transactions);
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            new TransactionTemplate(transactions)
                    .executeWithoutResult(_ -> nested.executeWithoutResult(_ -> loseBeforeTheCommitOf(this::write)));
        }

        @Transactional
        @DistributedLock(name = "stock", maxHoldTime = SHORT)
        public void loseInATransactionOfAnother() {
            steps.writeInANewTransaction(() -> loseBeforeTheCommitOf(this::write));
        }

        @Transactional
        @DistributedLock(name = "stock", maxHoldTime = SHORT)
        public void loseAndFail() {
            write();
            lose();
            throw new IllegalStateException("business");
        }

        @Transactional(timeout = 30)
        @DistributedLock(name = "stock")
        public void hold() {
            write();
        }

        @Transactional
        @DistributedLock(name = "stock")
        public void releaseBeforeTheCommit() {
            write();
            locks.current("stock").orElseThrow().release();
        }

        @Transactional
        @DistributedLock(name = {"shelf", "stock"})
        public String loseAfterTheCommit() {
            write();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    Locking.lose("stock", locks);
                }
            });
            return "done";
        }

        @DistributedLock(name = "stock")
        public void loseAfterAnInnerCommit() {
            new TransactionTemplate(transactions).executeWithoutResult(_ -> write());
            Locking.lose("stock", locks);
        }

        @Transactional
        @DistributedLock("stock")
        public void loseAndRollBack() {
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            Locking.lose("stock", locks);
        }

        private void loseBeforeTheCommitOf(Runnable work) {
            work.run();
            lose();
        }

        private void write() {
            jdbc.update("insert into sold values (1)");
        }

        void lose() {
            awaitLoss(locks.current("stock").orElseThrow());
        }
    }

    static class Steps {

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void writeInANewTransaction(Runnable work) {
            work.run();
        }
    }

    static class Losses implements LockListener {

        final List<String> afterCommit = new CopyOnWriteArrayList<>();

        @Override
        public void lostAfterCommit(LockRequest request, LockLostException loss) {
            afterCommit.add(request.name() + " " + loss.reason());
        }
    }

    /** A transaction manager that Spring Boot does not customize. */
    @Configuration(proxyBeanMethods = false)
    static class OwnTransactionManager {

        @Bean
        PlatformTransactionManager own(javax.sql.DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class UnsynchronizedTransactionManager {

        @Bean
        PlatformTransactionManager own(javax.sql.DataSource source) {
            JdbcTransactionManager manager = new JdbcTransactionManager(source);
            manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
            return manager;
        }
    }

    private static final ApplicationContextRunner APPLICATION = Locking.application(
                    Stock.class, Steps.class, Losses.class)
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionAutoConfiguration.class))
            .withPropertyValues("spring.datasource.generate-unique-name=true");

    private static void run(BiConsumer<AssertableApplicationContext, Stock> test) {
        run(APPLICATION, test);
    }

    private static void run(
            ApplicationContextRunner application, BiConsumer<AssertableApplicationContext, Stock> test) {
        application.run(context -> {
            context.getBean(JdbcTemplate.class).execute("create table sold (id int)");
            test.accept(context, context.getBean(Stock.class));
        });
    }

    private static int sold(AssertableApplicationContext context) {
        return context.getBean(JdbcTemplate.class).queryForObject("select count(*) from sold", Integer.class);
    }

    private static void assertRolledBack(AssertableApplicationContext context, Runnable call) {
        assertThatExceptionOfType(LockLostException.class).isThrownBy(call::run).satisfies(lost -> {
            assertThat(lost.reason()).isEqualTo(LossReason.MAX_HOLD_TIME);
            assertThat(lost.getSuppressed()).isEmpty();
        });
        assertThat(sold(context)).isZero();
    }

    @Test
    void lossBeforeTheCommitRollsBack() {
        run((context, stock) -> {
            assertRolledBack(context, stock::loseBeforeTheCommit);

            inTransaction(context, () -> write(context));
            assertThat(sold(context)).as("the thread's next transaction").isOne();
        });
    }

    @Test
    void lossIsThrownIfTheMethodHasRolledBack() {
        run((_, stock) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(stock::loseAndRollBack));
    }

    @Test
    void lossRollsBackAlthoughTheLockManagerCannotListItsLeases() {
        try (InMemoryLockBackend store = new InMemoryLockBackend();
                LockEngine engine = LockEngine.builder(store).build()) {
            LockManager decorator = mock(LockManager.class, delegatesTo(engine));
            doThrow(new UnsupportedOperationException()).when(decorator).currentAll();

            run(
                    APPLICATION.withBean(LockManager.class, () -> decorator),
                    (context, stock) -> assertRolledBack(context, stock::loseBeforeTheCommit));
        }
    }

    @Test
    void lossRollsBackATransactionWhoseSavepointBeganUnderTheLock() {
        run((context, _) -> {
            LockManager locks = context.getBean(LockManager.class);
            List<Lease> open = new ArrayList<>();
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            assertThatExceptionOfType(LockLostException.class)
                    .isThrownBy(() -> inTransaction(context, () -> {
                        open.add(locks.acquire(LockRequest.of("stock")));
                        nested.executeWithoutResult(_ -> write(context));
                        Locking.lose("stock", locks);
                    }));
            open.forEach(Lease::close);
            assertThat(sold(context)).isZero();
        });
    }

    @Test
    void lossRollsBackATransactionOfACustomManager() {
        run(APPLICATION.withUserConfiguration(OwnTransactionManager.class), (context, stock) -> {
            assertThat(context).hasSingleBean(PlatformTransactionManager.class);
            assertRolledBack(context, stock::loseBeforeTheCommit);
        });
    }

    @Test
    void lossRollsBackATransactionWithoutSynchronization() {
        run(
                APPLICATION.withUserConfiguration(UnsynchronizedTransactionManager.class),
                (context, stock) -> assertRolledBack(context, stock::loseBeforeTheCommit));
    }

    @Test
    void lossRollsBackATransactionTemplateInsideTheMethod() {
        run((context, stock) -> assertRolledBack(context, stock::loseInATemplate));
    }

    @Test
    void lossRollsBackANestedTransaction() {
        run((context, stock) -> assertRolledBack(context, stock::loseInANestedTransaction));
    }

    @Test
    void lossRollsBackANewTransactionOfACalledMethod() {
        run((context, stock) -> assertRolledBack(context, stock::loseInATransactionOfAnother));
    }

    @Test
    void lossRollsBackAReadOnlyTransaction() {
        run((context, stock) -> assertRolledBack(context, stock::loseWhileReading));
    }

    @Test
    void lossRollsBackATransactionThatBeganBeforeTheLock() {
        run((context, _) -> assertRolledBack(
                context,
                () -> inTransaction(context, () -> {
                    Lease lease = acquireWithShortMaxHoldTime(context);
                    write(context);
                    lease.close();
                    awaitLoss(lease);
                })));
    }

    @Test
    void lossOfAManualLeaseRollsBack() {
        run((context, _) -> assertRolledBack(context, () -> {
            try (Lease lease = acquireWithShortMaxHoldTime(context)) {
                inTransaction(context, () -> {
                    write(context);
                    awaitLoss(lease);
                });
            }
        }));
    }

    private static Lease acquireWithShortMaxHoldTime(AssertableApplicationContext context) {
        return context.getBean(LockManager.class)
                .acquire(LockRequest.of("stock").maxHoldTime(Duration.ofMillis(100)));
    }

    private static void inTransaction(AssertableApplicationContext context, Runnable work) {
        context.getBean(TransactionTemplate.class).executeWithoutResult(_ -> work.run());
    }

    private static void write(AssertableApplicationContext context) {
        context.getBean(JdbcTemplate.class).update("insert into sold values (1)");
    }

    private static void awaitLoss(Lease lease) {
        await().atMost(Duration.ofSeconds(30)).pollInSameThread().until(() -> !lease.isHeld());
    }

    @Test
    void exceptionOfTheMethodWinsOverALoss() {
        run((context, stock) -> {
            assertThatIllegalStateException()
                    .isThrownBy(stock::loseAndFail)
                    .withMessage("business")
                    .satisfies(thrown ->
                            assertThat(thrown.getSuppressed()).singleElement().isInstanceOf(LockLostException.class));
            assertThat(sold(context)).isZero();
        });
    }

    @Test
    void ignoredLossCommits() {
        run((context, stock) -> {
            stock.loseAndIgnore();
            assertThat(sold(context)).isOne();
        });
    }

    @Test
    void heldOrReleasedLeaseCommits() {
        run((context, stock) -> {
            stock.hold();
            stock.releaseBeforeTheCommit();
            assertThat(sold(context)).isEqualTo(2);
        });
    }

    @Test
    void lossAfterTheCommitIsReportedAndNotThrown(CapturedOutput output) {
        run((context, stock) -> {
            assertThat(stock.loseAfterTheCommit()).isEqualTo("done");
            assertThat(sold(context)).isOne();
            assertThat(context.getBean(Losses.class).afterCommit).containsExactly("stock NOT_HELD");
            assertThat(output)
                    .contains("Stock.loseAfterTheCommit() had committed its transaction when lock 'stock'")
                    .contains("another holder may have worked meanwhile", "guarantee = CORRECTNESS")
                    .doesNotContain("work is valid");
        });
    }

    @Test
    void lossAfterACommitInsideTheMethodIsThrown() {
        run((context, stock) -> {
            assertThatExceptionOfType(LockLostException.class)
                    .isThrownBy(stock::loseAfterAnInnerCommit)
                    .withMessageContaining("had completed by then");
            assertThat(sold(context)).isOne();
            assertThat(context.getBean(Losses.class).afterCommit).isEmpty();
        });
    }

    @Test
    void transactionWithoutALockGetsNoCheck() {
        run((context, _) -> {
            List<TransactionSynchronization> registered = new ArrayList<>();
            assertThatCode(() -> context.getBean(TransactionTemplate.class)
                            .executeWithoutResult(
                                    _ -> registered.addAll(TransactionSynchronizationManager.getSynchronizations())))
                    .doesNotThrowAnyException();
            assertThat(registered).isEmpty();
        });
    }

    @Test
    void transactionManagerGetsTheCheckOnce() {
        run((context, _) -> {
            JdbcTransactionManager manager = context.getBean(JdbcTransactionManager.class);
            assertThat(manager.getTransactionExecutionListeners())
                    .filteredOn(CommitCheck.class::isInstance)
                    .hasSize(1);
            new CommitCheckPostProcessor(
                            () -> context.getBean(CommitCheck.class), () -> context.getBean(FreshReads.class))
                    .postProcessAfterInitialization(manager, "again");
            assertThat(manager.getTransactionExecutionListeners())
                    .filteredOn(CommitCheck.class::isInstance)
                    .hasSize(1);
        });
    }
}
