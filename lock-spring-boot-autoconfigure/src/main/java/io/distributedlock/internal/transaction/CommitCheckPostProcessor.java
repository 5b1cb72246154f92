package io.distributedlock.internal.transaction;

import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.jpa.FreshReads;
import java.util.ArrayList;
import java.util.function.Supplier;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Connects locks and transactions, including managers that the application defines. Adds the commit check to every
 * transaction manager, because Spring Boot adds listeners only to those that it creates. Also makes every lock engine
 * defer its notes until the commit.
 *
 * <p>Because of its interfaces, Spring registers this post-processor first, and finally moves it behind the others. So
 * it sees a manager that another post-processor depends on, and also one that another has replaced.
 */
public final class CommitCheckPostProcessor implements MergedBeanDefinitionPostProcessor, PriorityOrdered {

    private final Supplier<CommitCheck> check;
    private final Supplier<FreshReads> reads;

    public CommitCheckPostProcessor(Supplier<CommitCheck> check, Supplier<FreshReads> reads) {
        this.check = check;
        this.reads = reads;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {}

    /** A decorator that another post-processor adds may hide the manager's listeners. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        addListeners(bean);
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        addListeners(bean);
        if (bean instanceof LockEngine engine) {
            engine.deferNotes(new SpringNoteTransactions());
        }
        return bean;
    }

    private void addListeners(Object bean) {
        if (!(bean instanceof ConfigurableTransactionManager manager)) {
            return;
        }
        if (!manager.getTransactionExecutionListeners().contains(check.get())) {
            add(manager, check.get());
        }
        FreshTransactions fresh = new FreshTransactions(reads.get());
        if (bean instanceof PlatformTransactionManager
                && reads.get().concernHibernate()
                && !manager.getTransactionExecutionListeners().contains(fresh)) {
            add(manager, fresh);
        }
    }

    private static void add(ConfigurableTransactionManager manager, TransactionExecutionListener listener) {
        try {
            manager.addListener(listener);
        } catch (UnsupportedOperationException _) { // an immutable list
            manager.setTransactionExecutionListeners(new ArrayList<>(manager.getTransactionExecutionListeners()));
            manager.addListener(listener);
        }
    }
}
