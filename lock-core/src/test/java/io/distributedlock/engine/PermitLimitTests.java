package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermitLimitTests extends EngineFixture {

    /** Callers of one queue use each other's claims and grants, which were checked against the limit of the first. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void callerWithFewerPermitsDoesNotGetTheGrantOfOneWithMore(int more) {
        Lease writer = other.acquireAsync(order).join();
        CompletableFuture<Lease> elsewhere = other.acquireAsync(order.permits(5));
        CompletableFuture<Lease> lenient = engine.acquireAsync(more == 0 ? order.shared() : order.permits(more));
        CompletableFuture<Lease> strict = engine.acquireAsync(order.permits(1));

        lenient.cancel(false);
        writer.close();
        assertThat(elsewhere).isCompleted();
        assertThat(strict).as("while another instance holds a permit").isNotDone();

        elsewhere.join().close();
        strict.join().close();
    }
}
