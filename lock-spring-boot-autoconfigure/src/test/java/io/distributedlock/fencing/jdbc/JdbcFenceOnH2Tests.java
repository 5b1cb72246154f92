package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

@Execution(ExecutionMode.CONCURRENT)
class JdbcFenceOnH2Tests extends JdbcFenceTransactionContract {

    @Override
    protected FenceDatabase open() {
        return FenceDatabase.h2(30_000);
    }

    @Override
    protected void expectATimeout() {
        database.close();
        database = FenceDatabase.h2(1_000);
        fence = database.fence().build();
    }

    @Test
    void lostLeaseCannotEnter() {
        Locking.application().run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            Lease lease = Locking.anotherHolderOf("order", locks);
            Locking.lose("order", locks);

            assertThatThrownBy(() -> fence.enter("order", lease)).isInstanceOf(LockLostException.class);
            assertThat(database.marks()).isEmpty();
        });
    }

    @Test
    void suspendedMarkIsRememberedAfterAnInnerTransactionHasResumed() {
        database.inNewTransaction(() -> {
            fence.enter("order", token(5, "a"));
            database.inNewTransaction(() -> {
                fence.enter("invoice", token(5, "a"));
                database.inNewTransaction(() -> {});

                assertThatThrownBy(() -> fence.enter("order", token(5, "a"))).hasMessageContaining("is suspended");
            });
        });
    }

    @Test
    void fenceJoinsOnlyATransactionOfItsOwnDatabase() {
        assertThat(database.inTransaction(fence::joinsTransaction)).isTrue();
        try (FenceDatabase other = open()) {
            other.inNewTransaction(() -> {
                assertThat(fence.joinsTransaction()).isFalse();
                assertThat(database.marks()).isEmpty(); // binds a connection with auto-commit
                assertThat(fence.joinsTransaction()).isFalse();
            });
        }
    }

    @Test
    @SuppressWarnings("deprecation") // applications still use this manager
    void fenceJoinsTheTransactionOfAManagerThatOnlyDelegates() {
        TransactionManager delegating = new org.springframework.data.transaction.ChainedTransactionManager(
                new JdbcTransactionManager(database.dataSource));
        ProxyFactory method = new ProxyFactory((BooleanSupplier) fence::joinsTransaction);
        method.addAdvice(new TransactionInterceptor(delegating, new MatchAlwaysTransactionAttributeSource()));

        assertThat(((BooleanSupplier) method.getProxy()).getAsBoolean()).isTrue();
    }

    @Test
    void tableWithoutAColumnIsAFinding() {
        database.jdbc.execute("alter table lock_fence drop column holder");

        assertThat(fence.findings()).singleElement().asString().containsIgnoringCase("holder");
    }
}
