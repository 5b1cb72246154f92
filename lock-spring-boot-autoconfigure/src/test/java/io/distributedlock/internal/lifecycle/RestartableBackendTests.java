package io.distributedlock.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RestartableBackendTests {

    /** Otherwise no holder would reclaim its Redis lock in time after a context has been stopped and started. */
    @Test
    void backendOfEachStartReportsPossibleLosses() {
        List<Consumer<Duration>> registered = new ArrayList<>();
        Consumer<Duration> engine = _ -> {};
        try (RestartableBackend backend = new RestartableBackend("lock.backend", () -> new ForwardingLockBackend() {
            private final LockBackend store = new InMemoryLockBackend();

            @Override
            protected LockBackend delegate() {
                return store;
            }

            @Override
            public void onPossibleLoss(Consumer<Duration> listener) {
                registered.add(listener);
            }
        })) {
            backend.onPossibleLoss(engine);
            backend.stop();
            backend.start();
        }

        assertThat(registered).containsExactly(engine, engine);
    }
}
