package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testkit.HistoryChecker;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Records turns of many callers at an exclusive lock, and checks exclusion and token order. */
final class Turns {

    private final Instances both;
    private final HistoryChecker history = new HistoryChecker();

    Turns(Instances both) {
        this.both = both;
    }

    /** A turn whose lease expired because the machine stalled proves nothing, and is taken again. */
    @SuppressWarnings("ThreadPriorityCheck") // so that a second holder would get its chance
    void take(LockManager instance) {
        LockRequest request = both.request().waitTime(both.fixture.patience().multipliedBy(10));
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

    /** Waits for the callers. A violation is reported rather than a timeout. */
    void verifyAfter(List<CompletableFuture<Boolean>> callers) throws Exception {
        try {
            for (CompletableFuture<Boolean> caller : callers) {
                assertThat(both.answer(caller)).isTrue();
            }
        } finally {
            history.verify();
        }
    }

    int count() {
        return history.size();
    }
}
