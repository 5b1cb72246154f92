package io.distributedlock.testkit.contract;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;

/**
 * The contract tests for the engine running on a backend, from the application's point of view. Run them for each
 * backend, in addition to {@link LockBackendContract}. Two application instances share the fixture's store.
 *
 * <p>For longer runs, system properties set the number of iterations of two clauses: {@code contract.grants} (by
 * default {@link BackendFixture#criticalSections()}) and {@code contract.deadlocks} (1).
 */
@SuppressWarnings("ClassCanBeStatic") // nested tests share the instances of their outer instance
public abstract class LockManagerContract {

    private Instances instances;

    /** Called by JUnit for each test. */
    protected LockManagerContract() {}

    /**
     * Connects two clients to the store.
     *
     * @return a fixture for one test, which is closed after the test
     * @throws Exception if the store cannot be reached: the test fails
     */
    protected abstract BackendFixture newFixture() throws Exception;

    @BeforeEach
    final void openInstances() throws Exception {
        instances = new Instances(newFixture());
    }

    @AfterEach
    final void closeInstances() throws Exception {
        instances.close();
    }

    final Instances instances() {
        return instances;
    }

    @Nested
    @DisplayName("A lost lease")
    class Loss extends LossClauses {
        Loss() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A caller that waits")
    class Callers extends CallerClauses {
        Callers() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("An asynchronous call")
    class Calls extends CallClauses {
        Calls() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A lease")
    class Leases extends LeaseClauses {
        Leases() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A java.util.concurrent Lock")
    class JdkLocks extends JdkLockClauses {
        JdkLocks() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A read-write lock")
    class ReadWriteLocks extends ReadWriteClauses {
        ReadWriteLocks() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A semaphore")
    class Semaphores extends SemaphoreClauses {
        Semaphores() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("Deadlocks between two calls")
    class Deadlocks extends DeadlockClauses {
        Deadlocks() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("The leader of several instances")
    class Leaders extends LeaderClauses {
        Leaders() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("Grants")
    class Grants extends GrantClauses {
        Grants() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A hand-off")
    class HandOffs extends HandOffClauses {
        HandOffs() {
            super(LockManagerContract.this::instances);
        }
    }

    @Nested
    @DisplayName("A virtual thread")
    class VirtualThreads extends VirtualThreadClauses {
        VirtualThreads() {
            super(LockManagerContract.this::instances);
        }
    }
}
