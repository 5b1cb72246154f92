package io.distributedlock.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

class ReleaseAfterCompletionTests {

    /** Spring invokes the callbacks this way if an application server began the transaction. */
    @Test
    void lockIsReleasedIfTheTransactionAcceptsNoMoreCallbacks() {
        try (LockEngine locks = LockEngine.builder(new InMemoryLockBackend()).build()) {
            List<TransactionSynchronization> callbacks =
                    List.of(new ReleaseAfterCompletion(List.of(locks.acquire(LockRequest.of("order"))), false));

            TransactionSynchronizationUtils.invokeAfterCommit(callbacks);
            assertThat(locks.held()).hasSize(1);
            TransactionSynchronizationUtils.invokeAfterCompletion(
                    callbacks, TransactionSynchronization.STATUS_COMMITTED);

            assertThat(locks.held()).isEmpty();
        }
    }
}
