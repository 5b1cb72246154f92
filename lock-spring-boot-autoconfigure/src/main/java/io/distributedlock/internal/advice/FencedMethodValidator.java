package io.distributedlock.internal.advice;

import io.distributedlock.internal.aop.LockInterceptor;
import io.distributedlock.internal.aop.LockPointcut;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.Arrays;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** Checks that {@code guarantee = CORRECTNESS} comes with a transaction that begins under the lock and can write. */
final class FencedMethodValidator {

    private final SurroundingTransaction transactions;

    FencedMethodValidator(SurroundingTransaction transactions) {
        this.transactions = transactions;
    }

    void check(LockedMethod method, Class<?> type, Advised proxy) {
        checkTransaction(method, type);
        checkAdvice(method, proxy);
    }

    private void checkTransaction(LockedMethod method, Class<?> type) {
        TransactionAttribute attribute =
                transactions.attribute(method.method(), type).orElse(null);
        if (attribute == null && !transactions.isConfigured()) {
            throw method.invalid(
                    "guarantee = CORRECTNESS needs a transaction,"
                            + " and this application context has no transaction manager",
                    "Configure a DataSource and its transaction manager."
                            + " In a test slice without them, replace this bean with a @MockitoBean");
        }
        if (attribute == null) {
            throw method.invalid(
                    "guarantee = CORRECTNESS enters the fence in a transaction, and the method has none",
                    "Add @Transactional, or set fencing = MANUAL and enter a Fence in the method");
        }
        if (!SurroundingTransaction.begins(attribute)) {
            throw method.invalid(
                    "guarantee = CORRECTNESS needs a transaction that begins under the lock,"
                            + " and this propagation does not begin one",
                    "Use REQUIRED, and call the method outside transactions");
        }
        if (attribute.isReadOnly()) {
            throw method.invalid(
                    "guarantee = CORRECTNESS writes to the fence, and a read-only transaction cannot",
                    "Remove readOnly, or the guarantee");
        }
    }

    private static void checkAdvice(LockedMethod method, Advised proxy) {
        List<Advisor> chain = Arrays.asList(proxy.getAdvisors());
        int lock = LockPointcut.indexIn(chain, advisor -> advisor.getAdvice() instanceof LockInterceptor);
        int transaction = LockPointcut.indexIn(chain, advisor -> advisor.getAdvice() instanceof TransactionInterceptor);
        if (lock >= 0 && transaction < 0) {
            throw method.invalid(
                    "guarantee = CORRECTNESS needs a transaction, and this bean has no transactional proxy",
                    "Enable transactions with @EnableTransactionManagement");
        }
        if (transaction < lock) {
            throw method.invalid(
                    "guarantee = CORRECTNESS needs a transaction that begins under the lock,"
                            + " and here transactions begin before it",
                    "Give transactions an order above lock.advisor-order,"
                            + " for example by removing the order of @EnableTransactionManagement");
        }
        if (proxy.isFrozen()) {
            throw method.invalid(
                    "guarantee = CORRECTNESS adds advice to the bean's proxy, but the proxy is frozen",
                    "Do not freeze proxies");
        }
    }
}
