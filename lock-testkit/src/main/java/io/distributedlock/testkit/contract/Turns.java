package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testkit.internal.HistoryChecker;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Records the turns (acquisitions) of many callers on an exclusive lock, and checks mutual exclusion and token order.
 */
final class Turns {

    private final Instances both;
    private final HistoryChecker history = new HistoryChecker();

    Turns(Instances both) {
        this.both = both;
    }

    /**
     * Acquires and releases the lock. Retries if the lease expired because the machine stalled, which proves nothing.
     */
    @SuppressWarnings("ThreadPriorityCheck") // gives a second holder, if there is one, a chance to run
    void take(LockManager instance) {
        LockRequest request = both.request().waitTime(both.fixture.baseTimeout().multipliedBy(10));
        for (int attempt = 0; attempt < 3; attempt++) {
            try (Lease lease = instance.acquire(request)) {
                long from = System.nanoTime();
                Thread.yield();
                long to = System.nanoTime();
                if (lease.isHeld()) {
                    history.record(new HistoryChecker.Hold(lease.name(), lease.fencingToken(), from, to));
                    return;
                }
            }
        }
        throw new AssertionError("Three leases in a row were lost right after their grant");
    }

    /** Waits for the callers, then checks the history. A violation takes precedence over a timeout. */
    void verifyAfter(List<CompletableFuture<Boolean>> callers) throws Exception {
        try {
            for (CompletableFuture<Boolean> caller : callers) {
                assertThat(both.resultOf(caller)).isTrue();
            }
        } finally {
            history.verify();
        }
    }

    int count() {
        return history.size();
    }
}
