package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InstancesTests {

    @Test
    void fixtureWithALongBaseTimeoutGetsAnEngineThatHandsOff() throws Exception {
        try (InMemoryFixture fixture = new InMemoryFixture() {
                    @Override
                    public Duration baseTimeout() {
                        return Duration.ofSeconds(20);
                    }
                };
                Instances both = new Instances(fixture);
                LockEngine engine = both.withLongHandOffs()) {
            Lease first = engine.acquireAsync(both.request()).join();
            CompletableFuture<Lease> waiting = engine.acquireAsync(both.request());
            first.release();

            try (Lease next = both.resultOf(waiting)) {
                assertThat(next.fencingToken()).isEqualTo(first.fencingToken() + 1);
            }
        }
    }
}
