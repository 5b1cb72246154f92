package io.distributedlock.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.spi.LockBackend;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;

/** A group of clauses; {@link LockBackendContract} nests them all. */
abstract class Clauses {

    private final Supplier<Scene> scenes;

    Scene scene;
    LockBackend one;
    LockBackend two;
    String name;

    Clauses(Supplier<Scene> scenes) {
        this.scenes = scenes;
    }

    @BeforeEach
    void enter() {
        scene = scenes.get();
        one = scene.fixture.one();
        two = scene.fixture.two();
        name = scene.name;
    }

    /** Skips the clause unless each lock has its own TTL. */
    void assumeLeasePerLock() {
        assumeTrue(scene.fixture.hasLeasePerLock(), "locks of this store live as long as the client's session");
    }

    /** Skips the clause unless the store has a FIFO queue. */
    void assumeFairQueue() {
        assumeTrue(scene.fixture.hasFairQueue(), "this store has no queue");
    }
}
