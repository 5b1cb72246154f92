package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.spi.LockGrant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SceneTests {

    @Test
    @Tag("timing")
    void slowBackendThatSkipsAWaiterFailsInsteadOfCountingAsAStall() throws Exception {
        try (InMemoryFixture fixture = new InMemoryFixture();
                StallWatch stalls = new StallWatch()) {
            Scene scene = new Scene(fixture);
            scene.watchForStalls();
            CompletableFuture<Optional<LockGrant>> later = new CompletableFuture<Optional<LockGrant>>()
                    .completeOnTimeout(Optional.empty(), 3, TimeUnit.SECONDS);

            Throwable thrown = catchThrowable(() -> scene.inTurn(new CompletableFuture<>(), List.of(later)));
            scene.clean();

            assumeTrue(stalls.stalled().toMillis() < 500, "the machine stalled");
            assertThat(thrown).isInstanceOf(AssertionError.class).hasMessageContaining("the waiter whose turn it is");
        }
    }
}
