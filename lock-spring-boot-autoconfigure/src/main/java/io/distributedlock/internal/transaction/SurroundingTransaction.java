package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.jpa.FreshReads;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Defers the release of locks until the transaction around a call has completed. With an earlier release, the next
 * holder would not see the data that this one is about to commit.
 */
public final class SurroundingTransaction implements Predicate<Lease> {

    public static final String LOCK_OUTSIDE =
            "Acquire the lock outside the transaction: move @DistributedLock to the method that begins the outermost one";

    private static final Logger log = LoggerFactory.getLogger(SurroundingTransaction.class);

    private final ObjectProvider<TransactionAttributeSource> attributes;
    private final Set<LockedMethod> warned = ConcurrentHashMap.newKeySet();
    private final FreshReads freshReads;

    public SurroundingTransaction(ObjectProvider<TransactionAttributeSource> attributes, FreshReads freshReads) {
        this.freshReads = freshReads;
        this.attributes = attributes;
    }

    /** Called when a lease is closed. Returns {@code true} if a transaction is active, which will then release it. */
    @Override
    public boolean test(Lease lease) {
        return defersRelease(List.of(lease), false);
    }

    /** @param ignoresLoss whether the transaction may commit after the lock was lost */
    boolean defersRelease(List<Lease> leases, boolean ignoresLoss) {
        if (!isActive()) {
            return false;
        }
        TransactionSynchronizationManager.registerSynchronization(new ReleaseAfterCompletion(leases, ignoresLoss));
        return true;
    }

    public boolean isActive() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    public FreshReads freshReads() {
        return freshReads;
    }

    /**
     * Warns, once per method, about a transaction that was in use before the call has its locks. A semaphore guards no
     * data, and its permit belongs around the call that it limits.
     *
     * @param reenters whether the call already holds its locks. It then does not wait, and was checked before
     */
    public void warnAboutLateLock(LockedMethod locked, Class<?> targetClass, BooleanSupplier reenters) {
        if ((isActive() || OpenTransactions.exist())
                && !locked.hasOnlySemaphores()
                && !reenters.getAsBoolean()
                && warned.add(locked)) {
            log.warn(lateLockMessage(locked, targetClass, isSuspendedBy(locked, targetClass)), locked);
        }
    }

    /** A method that returns a future runs on another thread, where its writes would commit on their own. */
    public void refuseToJoin(LockedMethod locked, Class<?> targetClass) {
        if (isActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && !OpenTransactions.isInnermostCommitting()
                && attribute(locked.method(), targetClass)
                        .filter(own -> !own.isReadOnly() && !suspends(own))
                        .isPresent()) {
            String fix =
                    isOwnTransaction(locked, targetClass, TransactionSynchronizationManager.getCurrentTransactionName())
                            ? "Give transactions an order above lock.advisor-order, so that the lock comes first"
                            : "Return a plain value, or set propagation = REQUIRES_NEW";
            throw new IllegalStateException(
                    "%s was not run: it returns a future, and cannot join the transaction of its caller's thread. %s"
                            .formatted(locked, fix));
        }
    }

    private String lateLockMessage(LockedMethod locked, Class<?> targetClass, boolean suspends) {
        if (suspends || !isActive()) {
            return "{} was called inside a transaction that is suspended or completing."
                    + " That transaction keeps its database connection while the call waits,"
                    + " so waiters can exhaust the pool"
                    + " and block the lock's holder. " + LOCK_OUTSIDE + ". In a transaction listener, use @Async.";
        }
        String active = TransactionSynchronizationManager.getCurrentTransactionName();
        if (isOwnTransaction(locked, targetClass, active)) {
            return "{} begins its transaction before it has its lock."
                    + " Data read before the lock was granted may be out of date,"
                    + " and the call kept a database connection while it waited."
                    + " Give transactions an order above lock.advisor-order, so that the lock comes first.";
        }
        return "{} was called inside a transaction. Data read before the lock was granted may be out of date,"
                + " the call kept a database connection while it waited,"
                + " and the lock stays held until the transaction has completed. " + LOCK_OUTSIDE + ".";
    }

    /** Whether a call suspends the active transaction, so that its writes are final when it returns. */
    public boolean isSuspendedBy(LockedMethod locked, Class<?> targetClass) {
        return isActive()
                && isSuspendedBy(locked, targetClass, TransactionSynchronizationManager.getCurrentTransactionName());
    }

    /** @param active the active transaction's name; may be the method's own, if it began before the lock */
    public boolean isSuspendedBy(LockedMethod locked, Class<?> targetClass, @Nullable String active) {
        return attribute(locked.method(), targetClass)
                        .filter(SurroundingTransaction::suspends)
                        .isPresent()
                && !isOwnTransaction(locked, targetClass, active);
    }

    private static boolean suspends(TransactionAttribute attribute) {
        int propagation = attribute.getPropagationBehavior();
        return propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                || propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
    }

    private boolean isOwnTransaction(LockedMethod locked, Class<?> targetClass, @Nullable String active) {
        return ownTransactionName(locked, targetClass)
                .filter(name -> name.equals(active))
                .isPresent();
    }

    /** Returns the name of the transaction that {@code @Transactional} begins for a method. */
    public Optional<String> ownTransactionName(LockedMethod locked, Class<?> targetClass) {
        return attribute(locked.method(), targetClass)
                .map(attribute -> nameOf(attribute, locked.method(), targetClass));
    }

    private static String nameOf(TransactionAttribute attribute, Method method, Class<?> targetClass) {
        String name = attribute.getName();
        if (name == null && attribute instanceof DefaultTransactionAttribute described) {
            name = described.getDescriptor();
        }
        return name == null ? ClassUtils.getQualifiedMethodName(method, targetClass) : name;
    }

    /** Whether a method begins a transaction if none is active. */
    public boolean isBegunBy(LockedMethod locked, Class<?> targetClass) {
        return attribute(locked.method(), targetClass)
                .filter(SurroundingTransaction::begins)
                .isPresent();
    }

    /** Returns the {@code @Transactional} settings of a method. */
    public Optional<TransactionAttribute> attribute(Method method, Class<?> targetClass) {
        return attributes.stream()
                .map(source -> source.getTransactionAttribute(method, targetClass))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** Whether this application context supports {@code @Transactional}. */
    public boolean isConfigured() {
        return attributes.stream().findAny().isPresent();
    }

    public static boolean begins(TransactionAttribute attribute) {
        int propagation = attribute.getPropagationBehavior();
        return propagation == TransactionDefinition.PROPAGATION_REQUIRED
                || propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                || propagation == TransactionDefinition.PROPAGATION_NESTED;
    }
}
