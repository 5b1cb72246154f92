package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class LaterVersionClauses extends Clauses {

    LaterVersionClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("excludes all others, and is visible to them")
    void keepsOthersOut() throws Exception {
        Optional<AutoCloseable> foreign = scene.fixture.holdAsLaterVersion(name);
        assumeTrue(foreign.isPresent(), "this fixture cannot write to the store directly");
        try (AutoCloseable _ = foreign.get()) {
            assertThat(scene.tryAcquire(one, scene.claim())).isEmpty();
            assertThat(scene.tryAcquire(one, scene.shared())).isEmpty();
            assertThat(scene.tryAcquire(two, scene.shared(3))).isEmpty();
            assertThat(scene.resultOf(two.inspect(name)).holders()).hasSize(1);
        }
    }

    @Test
    @DisplayName("leaves the lock to the waiting claims")
    void leavesTheLock() throws Exception {
        Optional<AutoCloseable> foreign = scene.fixture.holdAsLaterVersion(name);
        assumeTrue(foreign.isPresent(), "this fixture cannot write to the store directly");
        LockClaim waiter = scene.withLongWait(scene.shared());
        CompletableFuture<?> waiting;
        try (AutoCloseable _ = foreign.get()) {
            waiting = scene.queue(one, waiter);
            assertThat(waiting).isNotDone();
        }
        assertThat(waiting).succeedsWithin(Duration.ofSeconds(20));
    }
}
