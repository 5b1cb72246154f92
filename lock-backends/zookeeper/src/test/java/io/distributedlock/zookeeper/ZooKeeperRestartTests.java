package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("faults")
class ZooKeeperRestartTests {

    private static final int RESTARTS = 16;

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    /** ZooKeeper's client sleeps for up to a second before it connects again. */
    @Test
    void noJobFailsThatStartsWithTheServer() throws Exception {
        List<Exception> failures = new ArrayList<>();
        try (ZooKeeperLockBackend backend =
                        new ZooKeeperLockBackend(ZooKeeperSettings.of(zooKeeper.connectString(), "restart"));
                LockEngine engine = LockEngine.builder(backend).build()) {
            LockRequest job = LockRequest.of("job");
            for (int i = 0; i < RESTARTS; i++) {
                engine.acquire(job.waitTime(Duration.ofSeconds(20))).close();
                zooKeeper.stop();
                await().pollDelay(Duration.ofSeconds(i % 4)).until(() -> true);
                zooKeeper.start();
                try {
                    engine.acquire(job.waitTime(Duration.ZERO)).close();
                } catch (LockBackendException e) {
                    failures.add(e);
                }
            }
        }
        assertThat(failures).allMatch(failure -> failure.toString().matches("(?s).*(no reply|not connected).*"));
        if (!failures.isEmpty()) {
            throw new TimeoutException("The client connected too late after a restart: " + failures);
        }
    }
}
