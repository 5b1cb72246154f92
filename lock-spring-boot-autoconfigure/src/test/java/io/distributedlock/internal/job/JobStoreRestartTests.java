package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The store that keeps the job records is restarted between and during runs. */
@Tag("faults")
class JobStoreRestartTests extends JobFixture {

    @RegisterExtension
    static final RedisServerExtension durable = RedisServerExtension.own().durable();

    @RegisterExtension
    static final RedisServerExtension nonPersistent = RedisServerExtension.own();

    private final List<RedisLockBackend> backends = new ArrayList<>();
    private Instance instance;
    private Instance late;

    /** @param test the test's name, so that each has a separate record */
    private void connect(RedisServerExtension server, String test) {
        method = test;
        instance = new Instance("one", backend(server));
        late = new Instance("late", backend(server));
    }

    private RedisLockBackend backend(RedisServerExtension server) {
        backends.add(RedisLockBackend.builder(RedisURI.create(server.uri())).build());
        return backends.getLast();
    }

    @AfterEach
    void disconnect() {
        instance.engine.close();
        late.engine.close();
        backends.forEach(RedisLockBackend::close);
    }

    @Test
    void lateInstanceSkipsWhatWasDoneBeforeTheRestart() {
        connect(durable, "durable");
        instance.runAt(DUE);
        awaitRuns("one");
        durable.restart();
        late.runAt(DUE);
        late.runAt(DUE.plusSeconds(60));

        awaitRuns("one", "late");
    }

    @Test
    void lateInstanceSkipsARunThatTheStoreHasLost() {
        connect(nonPersistent, "restored");
        instance.runAt(DUE);
        awaitRuns("one");
        nonPersistent.restart();
        await().until(() -> backends.getFirst().isQueued(JOB));

        late.runAt(DUE);

        assertThat(runs).containsExactly("one");
        late.runAt(DUE.plusSeconds(60));
        awaitRuns("one", "late");
    }

    /** No record shows that the run is done. Later runs are not repeated. */
    @Test
    void lateInstanceRepeatsTheLastRunIfTheStoreHasLostItAndItsInstanceHasLeft() {
        connect(nonPersistent, "forgotten");
        instance.runAt(DUE);
        awaitRuns("one");
        instance.engine.close();
        backends.getFirst().close();
        nonPersistent.restart();
        instance = new Instance("one", backend(nonPersistent));
        late.runAt(DUE);
        awaitRuns("one", "late");

        instance.runAt(DUE);
        instance.runAt(DUE.plusSeconds(60));
        late.runAt(DUE.plusSeconds(60));

        awaitRuns("one", "late", "one");
    }

    @Test
    void standbyInstanceContinuesAfterTheRestart() {
        connect(nonPersistent, "waiting");
        Lease lease = late.engine.acquire(LockRequest.of(JOB));
        instance.runAt(DUE);
        await().until(() -> !late.engine.inspect(JOB).waiters().isEmpty());
        nonPersistent.restart();

        await().ignoreExceptions()
                .until(() -> !late.engine.inspect(JOB).waiters().isEmpty());
        awaitRuns(); // the holder has reclaimed its lock
        lease.close();
        awaitRuns("one");
    }
}
