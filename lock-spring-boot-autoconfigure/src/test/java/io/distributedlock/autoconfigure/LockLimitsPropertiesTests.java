package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LockLimitsPropertiesTests {

    @Test
    void limitsReachTheManager() {
        Locking.application()
                .withPropertyValues("lock.limits.max-names-per-call=1", "lock.limits.max-waiting-calls=1")
                .run(context -> {
                    LockManager locks = context.getBean(LockManager.class);
                    LockRequest a = LockRequest.of("a").waitTime(Duration.ofMinutes(1));
                    assertThatThrownBy(() -> locks.acquireAll(List.of(a, LockRequest.of("b"))))
                            .hasMessageContaining("lock.limits.max-names-per-call");
                    Lease held = locks.acquire(a);
                    CompletableFuture<Lease> waiting = locks.acquireAsync(a);
                    assertThatThrownBy(locks.acquireAsync(a)::join)
                            .hasMessageContaining("lock.limits.max-waiting-calls");
                    waiting.cancel(false);
                    held.close();
                });
    }

    @Test
    void limitOfZeroFailsAtStartup() {
        Locking.application()
                .withPropertyValues("lock.limits.max-waiting-calls=0")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("lock.limits.max-waiting-calls=0 would refuse every call"));
    }

    @Test
    void misspeltLimitFailsAtStartup() {
        Locking.application()
                .withPropertyValues("lock.limits.max-waiting=5")
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("lock.limits.max-waiting is not"));
    }
}
