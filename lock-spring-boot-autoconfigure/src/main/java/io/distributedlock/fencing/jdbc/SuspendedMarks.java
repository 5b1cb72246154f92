package io.distributedlock.fencing.jdbc;

import java.util.HashSet;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The marks raised by the calling thread's suspended transactions. Another transaction on this thread would wait
 * forever to raise one of them.
 */
final class SuspendedMarks {

    private static final ThreadLocal<Set<Mark>> SUSPENDED = ThreadLocal.withInitial(HashSet::new);

    private record Mark(JdbcMarks marks, String resource) {}

    private SuspendedMarks() {}

    static void check(JdbcMarks marks, String resource) {
        if (SUSPENDED.get().contains(new Mark(marks, resource))) {
            throw new IllegalStateException(("A transaction of this thread has entered the fence of resource '%s'"
                            + " and is suspended (REQUIRES_NEW, NOT_SUPPORTED)."
                            + " A second transaction would wait for it forever. Do both in one transaction")
                    .formatted(resource));
        }
    }

    /** Call this in the transaction that raises the mark. */
    static void remember(JdbcMarks marks, String resource) {
        Mark mark = new Mark(marks, resource);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void suspend() {
                SUSPENDED.get().add(mark);
            }

            @Override
            public void resume() {
                SUSPENDED.get().remove(mark);
                if (SUSPENDED.get().isEmpty()) {
                    SUSPENDED.remove();
                }
            }
        });
    }
}
