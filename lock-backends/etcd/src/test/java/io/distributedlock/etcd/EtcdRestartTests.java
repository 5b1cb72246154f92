package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs without a wait time run as soon as the server has restarted. */
@Tag("faults")
@DisplayName("After a restart of etcd")
class EtcdRestartTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.cluster(1);

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 8})
    @DisplayName("no job fails, however long it was down")
    void noJobFailsAfterARestart(int secondsDown) {
        try (EtcdLockBackend backend = new EtcdLockBackend(
                        Client.builder().endpoints(etcd.urls().get(0)), "/locks", "restart", Duration.ofSeconds(15));
                LockEngine engine = LockEngine.builder(backend).build()) {
            run(engine, 1);

            etcd.kill(0);
            run(engine, secondsDown);
            etcd.start(0);

            assertThat(run(engine, 10)).isEmpty();
        }
    }

    /** Starts one job per second, and returns the failures. */
    private static List<Exception> run(LockEngine engine, int jobs) {
        List<Exception> failures = new ArrayList<>();
        for (int i = 0; i < jobs; i++) {
            try {
                engine.acquire(LockRequest.of("job").waitTime(Duration.ZERO)).close();
            } catch (RuntimeException e) {
                failures.add(e);
            }
            pass(Duration.ofSeconds(1));
        }
        return failures;
    }

    private static void pass(Duration time) {
        await().pollDelay(time).until(() -> true);
    }
}
