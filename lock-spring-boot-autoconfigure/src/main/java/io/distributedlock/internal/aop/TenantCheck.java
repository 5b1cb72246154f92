package io.distributedlock.internal.aop;

import io.distributedlock.internal.Blocking;
import io.distributedlock.internal.jpa.TenantResolver;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Refuses to start a future or stream on a thread that would use the data of another tenant than its caller's. */
public final class TenantCheck implements BeanPostProcessor {

    private static final boolean HAS_JDBC = isPresent("org.springframework.jdbc.core.JdbcTemplate");
    private static final boolean HAS_HIBERNATE =
            isPresent("org.hibernate.Session") && isPresent("org.springframework.orm.jpa.EntityManagerHolder");

    /** How often a bean must give the same wrong answer. One that picks a replica at random is unlikely to. */
    private static final int ATTEMPTS = 200;

    private final List<Chooser> choosers = new CopyOnWriteArrayList<>();

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, TenantCheck.class.getClassLoader());
    }

    /** Sees each bean before it gets a proxy, and creates none. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Object router = HAS_JDBC ? RoutingDataSources.behind(bean) : null;
        if (router != null) {
            add(router, "the DataSource '" + name + "'", RoutingDataSources::currentTarget);
        } else if (HAS_HIBERNATE && TenantResolver.mayBeIn(bean)) {
            add(bean, "the tenant resolver of '" + name + "'", TenantResolver::currentTenant);
        }
        return bean;
    }

    @SuppressWarnings("ReferenceEquality")
    private void add(Object bean, String description, Function<Object, Optional<Object>> choice) {
        choosers.removeIf(known -> known.bean.refersTo(null));
        if (choosers.stream().noneMatch(known -> known.bean.refersTo(bean))) {
            choosers.add(new Chooser(bean, description, choice));
        }
    }

    /** Reads the tenants of the calling thread. The result throws on a thread that has others. */
    Runnable capture(Object method) {
        if (choosers.isEmpty()) {
            return () -> {};
        }
        List<Runnable> checks = new ArrayList<>();
        outsideTransaction(() -> {
            for (Chooser chooser : choosers) {
                Object callers = chooser.ask();
                if (callers != null && chooser.repeats(callers)) {
                    checks.add(() -> chooser.require(callers, method));
                }
            }
        });
        return () -> outsideTransaction(() -> checks.forEach(Runnable::run));
    }

    /** A router may choose by the transaction, which the method does not join. */
    private static void outsideTransaction(Runnable task) {
        boolean isActive = TransactionSynchronizationManager.isActualTransactionActive();
        boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(null);
        TransactionSynchronizationManager.setActualTransactionActive(false);
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(false);
        try {
            task.run();
        } finally {
            TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
            TransactionSynchronizationManager.setActualTransactionActive(isActive);
            TransactionSynchronizationManager.setCurrentTransactionReadOnly(isReadOnly);
        }
    }

    /** A bean that chooses a tenant, or a replica. */
    private static final class Chooser {

        /** Weak, because a scope may replace the bean. */
        private final WeakReference<Object> bean;

        private final String description;
        private final Function<Object, Optional<Object>> choice;

        /** Set once its answers have differed on one thread. Asking would disturb its choice of replicas. */
        private volatile boolean varies;

        Chooser(Object bean, String description, Function<Object, Optional<Object>> choice) {
            this.bean = new WeakReference<>(bean);
            this.description = description;
            this.choice = choice;
        }

        /** Returns {@code null} if there is no answer. A bean that throws also fails the method, if that uses it. */
        @Nullable
        Object ask() {
            Object present = bean.get();
            try {
                return present == null || varies ? null : choice.apply(present);
            } catch (RuntimeException _) { // no tenant
                return null;
            }
        }

        boolean repeats(Object answer) {
            Object next = ask();
            if (next != null && !next.equals(answer)) {
                varies = true;
            }
            return answer.equals(next);
        }

        /** A caller without a tenant has none to lose. A stream may get one from its subscriber's context. */
        private boolean isAnswerWithoutTenant(Object answer) {
            Executor fresh = Thread.ofVirtual().inheritInheritableThreadLocals(false)::start;
            return Blocking.join(CompletableFuture.supplyAsync(() -> answer.equals(ask()), fresh));
        }

        void require(Object callers, Object method) {
            Object own = ask();
            if (own == null || own.equals(callers) || isAnswerWithoutTenant(callers)) {
                return;
            }
            for (int i = 0; i < ATTEMPTS; i++) {
                if (!repeats(own)) {
                    return;
                }
            }
            throw new IllegalStateException(
                    ("%s was not run: it starts on another thread, where %s chooses another tenant than for its caller."
                                    + " Register a ThreadLocalAccessor for the tenant, or return a plain value")
                            .formatted(method, description));
        }
    }
}
