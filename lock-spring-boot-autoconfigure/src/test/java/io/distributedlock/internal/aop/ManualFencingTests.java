package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.fencing.Fence;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** With {@code fencing = MANUAL}, nothing is committed unless a fence protects it. */
class ManualFencingTests {

    static class Stock {

        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        Fence fence;

        @Autowired
        LockManager locks;

        @Autowired
        PlatformTransactionManager transactions;

        private void write() {
            jdbc.update("insert into sold values (1)");
        }

        private void enter() {
            fence.enter("stock", locks.current("stock").orElseThrow());
        }

        private void inNestedThatFails(Runnable work) {
            inOneThatFails(TransactionDefinition.PROPAGATION_NESTED, work);
        }

        private void inOneThatFails(int propagation, Runnable work) {
            TransactionTemplate nested = new TransactionTemplate(transactions);
            nested.setPropagationBehavior(propagation);
            nested.executeWithoutResult(status -> {
                work.run();
                status.setRollbackOnly();
            });
        }

        @Transactional
        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void forgetTheFence() {
            write();
        }

        @Transactional
        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void enterInNestedThatFails() {
            inNestedThatFails(this::enter);
            write();
        }

        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void enterInNestedOfATemplateThatFails() {
            new TransactionTemplate(transactions).executeWithoutResult(_ -> {
                inNestedThatFails(this::enter);
                write();
            });
        }

        @Transactional
        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void enterBeforeNestedThatFails() {
            enter();
            inNestedThatFails(this::write);
            write();
        }

        @Transactional
        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void enterInANewOneThatFails(boolean again) {
            inOneThatFails(TransactionDefinition.PROPAGATION_REQUIRES_NEW, this::enter);
            if (again) {
                enter();
            }
            write();
        }

        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void enterAndRollBack() {
            inOneThatFails(TransactionDefinition.PROPAGATION_REQUIRED, this::enter);
        }

        /** Not every transaction of a method needs the fence: the first may commit before the fence is entered. */
        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void enterInTheSecondTransaction() {
            TransactionTemplate template = new TransactionTemplate(transactions);
            template.executeWithoutResult(_ -> write());
            template.executeWithoutResult(_ -> enter());
        }
    }

    private static void run(BiConsumer<Stock, JdbcTemplate> test) {
        Locking.application(Stock.class)
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        FencingJdbcAutoConfiguration.class))
                .withPropertyValues("spring.datasource.generate-unique-name=true")
                .run(context -> {
                    JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
                    jdbc.execute("create table sold (id int)");
                    test.accept(context.getBean(Stock.class), jdbc);
                });
    }

    private static List<Integer> sold(JdbcTemplate jdbc) {
        return jdbc.queryForList("select id from sold", Integer.class);
    }

    @Test
    void transactionWithoutAFenceRollsBack() {
        run((stock, jdbc) -> {
            assertThatIllegalStateException()
                    .isThrownBy(stock::forgetTheFence)
                    .withMessageContaining("has entered no fence with its lease of lock 'stock'");
            assertThat(sold(jdbc)).isEmpty();
        });
    }

    @Test
    void fenceOfANestedTransactionThatRolledBackDoesNotCount() {
        run((stock, jdbc) -> {
            assertThatIllegalStateException()
                    .isThrownBy(stock::enterInNestedThatFails)
                    .withMessageContaining("only in a transaction that was rolled back");
            assertThatIllegalStateException().isThrownBy(stock::enterInNestedOfATemplateThatFails);
            assertThat(sold(jdbc)).isEmpty();
        });
    }

    @Test
    void fenceOutsideANestedTransactionThatRolledBackStillCounts() {
        run((stock, jdbc) -> {
            stock.enterBeforeNestedThatFails();
            assertThat(sold(jdbc)).hasSize(1);
            stock.enterInTheSecondTransaction();
            assertThat(sold(jdbc)).hasSize(2);
        });
    }

    @Test
    void fenceOfAnotherTransactionThatRolledBackDoesNotCount() {
        run((stock, jdbc) -> {
            assertThatIllegalStateException().isThrownBy(() -> stock.enterInANewOneThatFails(false));
            stock.enterAndRollBack();
            assertThat(sold(jdbc)).isEmpty();

            stock.enterInANewOneThatFails(true);
            assertThat(sold(jdbc)).hasSize(1);
        });
    }
}
