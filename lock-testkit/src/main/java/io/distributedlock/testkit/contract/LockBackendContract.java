package io.distributedlock.testkit.contract;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;

/**
 * The contract tests that every {@link io.distributedlock.spi.LockBackend} must pass, with the hardest tests
 * (<i>clauses</i>) first. Extend this class and provide a fixture:
 *
 * <pre>{@code
 * class MyLockBackendTest extends LockBackendContract {
 *
 *     @Override
 *     protected BackendFixture newFixture() {
 *         return new MyFixture();
 *     }
 * }
 * }</pre>
 *
 * <p>Clauses that the fixture does not support are reported as skipped. After each test, all its claims are released,
 * and nothing may be left in the store. Clauses with the tag {@code timing} wait for real leases to expire, and need a
 * machine that does not stall meanwhile.
 */
@SuppressWarnings("ClassCanBeStatic") // nested tests share the scene of their outer instance
public abstract class LockBackendContract {

    private Scene scene;

    /** Called by JUnit for each test. */
    protected LockBackendContract() {}

    /**
     * Connects two clients to the store.
     *
     * @return a fixture for one test, which is closed after the test
     * @throws Exception if the store cannot be reached: the test fails
     */
    protected abstract BackendFixture newFixture() throws Exception;

    @BeforeEach
    final void openScene() throws Exception {
        scene = new Scene(newFixture());
    }

    @AfterEach
    final void closeScene() throws Exception {
        try (BackendFixture _ = scene.fixture) {
            scene.clean();
            scene.assertNothingIsLeft();
        }
    }

    final Scene scene() {
        return scene;
    }

    @Nested
    @DisplayName("A stale holder")
    class StaleHolder extends StaleHolderClauses {
        StaleHolder() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("An exclusive lock")
    class Exclusion extends ExclusionClauses {
        Exclusion() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A shared lock")
    class Sharing extends SharedClauses {
        Sharing() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A lock with permits")
    class Permits extends PermitClauses {
        Permits() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A renewal")
    class Renewing extends RenewalClauses {
        Renewing() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A withdrawn claim")
    class Withdrawal extends WithdrawalClauses {
        Withdrawal() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A repeated claim of the same holder")
    class SameHolder extends SameHolderClauses {
        SameHolder() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("Tokens")
    class Tokens extends TokenClauses {
        Tokens() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("The lease in a grant")
    class Deadline extends DeadlineClauses {
        Deadline() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A release")
    class Releasing extends ReleaseClauses {
        Releasing() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("Waiting")
    class Waiting extends WaitingClauses {
        Waiting() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A lock that is kept for longer than its holder needs it")
    class Keep extends KeepClauses {
        Keep() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A forced release")
    class ForceRelease extends ForceReleaseClauses {
        ForceRelease() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("An inspection")
    class Inspection extends InspectionClauses {
        Inspection() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A note")
    class Notes extends NoteClauses {
        Notes() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("Names")
    class Names extends NameClauses {
        Names() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("A claim whose kind only a later version knows")
    class LaterVersion extends LaterVersionClauses {
        LaterVersion() {
            super(LockBackendContract.this::scene);
        }
    }

    @Nested
    @DisplayName("Nothing is left behind")
    class Tidiness extends TidinessClauses {
        Tidiness() {
            super(LockBackendContract.this::scene);
        }
    }
}
