package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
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

    @Test
    void onlyTheTimeoutsOfABatchAreTakenFromOneRetry() {
        Renewal timeout = new Renewal.Unknown(new TimeoutException());
        Renewal notHeld = new Renewal.NotHeld();
        Renewal failed = new Renewal.Unknown(new IllegalStateException("Connection reset"));
        Renewal renewed = new Renewal.Renewed(0, Duration.ofSeconds(1));
        Iterator<List<Renewal>> replies = List.of(
                        List.of(notHeld, timeout, timeout, renewed, failed),
                        List.of(timeout, notHeld, timeout, notHeld, notHeld))
                .iterator();
        try (InMemoryLockBackend store = new InMemoryLockBackend();
                InMemoryFixture fixture = new InMemoryFixture()) {
            LockBackend backend = new ForwardingBackend(store) {
                @Override
                public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
                    return CompletableFuture.completedFuture(replies.next());
                }
            };
            Scene scene = new Scene(fixture);
            List<LockGrant> grants = Stream.of("a", "b", "c", "d", "e")
                    .map(name -> scene.grant(backend, scene.claim(name)))
                    .toList();

            assertThat(scene.renewAll(backend, grants)).containsExactly(notHeld, notHeld, timeout, renewed, failed);
        }
    }
}
