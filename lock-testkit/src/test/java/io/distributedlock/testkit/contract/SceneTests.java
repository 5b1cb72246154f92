package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"1, true", "1000, false"})
    void batchOfRenewalsMayTimeOutOnlyOnce(int timeouts, boolean isRenewed) {
        AtomicInteger batches = new AtomicInteger();
        try (InMemoryLockBackend store = new InMemoryLockBackend();
                InMemoryFixture fixture = new InMemoryFixture()) {
            LockBackend backend = new ForwardingBackend(store) {
                @Override
                public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
                    return grants.size() > 1 && batches.incrementAndGet() <= timeouts
                            ? CompletableFuture.completedFuture(
                                    Collections.nCopies(grants.size(), new Renewal.Unknown(new TimeoutException())))
                            : super.renew(grants);
                }
            };
            Scene scene = new Scene(fixture);
            List<LockGrant> grants =
                    List.of(scene.grant(backend, scene.claim("a")), scene.grant(backend, scene.claim("b")));

            assertThat(scene.renewAll(backend, grants))
                    .hasSize(2)
                    .hasOnlyElementsOfType(isRenewed ? Renewal.Renewed.class : Renewal.Unknown.class);
        }
    }
}
