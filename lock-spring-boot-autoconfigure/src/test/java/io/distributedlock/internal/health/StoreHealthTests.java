package io.distributedlock.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.CpuShortage;
import io.distributedlock.internal.Environment;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.testkit.FaultyLockBackend;
import io.distributedlock.testkit.FaultyLockBackend.Fault;
import io.distributedlock.testkit.FaultyLockBackend.Operation;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Health while the JVM is short of CPU time. */
class StoreHealthTests {

    private final FaultyLockBackend backend = new FaultyLockBackend(new InMemoryLockBackend());

    /** Finds the shortage only when it is asked again, as the first measurement does. */
    private static final class Starved implements CpuShortage {

        private int questions;

        @Override
        public boolean isRuledOut() {
            questions++;
            return false;
        }

        @Override
        public boolean isPresent() {
            return questions > 2;
        }
    }

    @AfterEach
    void close() {
        backend.close();
    }

    private HealthReport check(String... fenceProblems) {
        Environment starved = Environment.withClocks(System::nanoTime, System::currentTimeMillis, new Starved());
        return new StoreHealth(backend, () -> true, () -> List.of(fenceProblems), List.of(), starved).check();
    }

    @Test
    void checkThatRunsOutOfTimeIsUnknown() {
        backend.inject(Operation.CHECK, Fault.NO_ANSWER);

        HealthReport report = check();

        assertThat(report.status()).isEqualTo(HealthReport.UNKNOWN);
        assertThat(report.details()).containsOnlyKeys("backend", "reason");
        assertThat(report.details().get("reason")).asString().contains("short of CPU time", "Raise its CPU limit");
    }

    @Test
    void brokenFenceIsStillDown() {
        backend.inject(Operation.CHECK, Fault.NO_ANSWER);

        assertThat(check("the table is missing").status()).isEqualTo(HealthReport.DOWN);
    }

    @Test
    void refusedConnectionIsStillDown() {
        backend.inject(Operation.CHECK, Fault.NOT_SENT);

        assertThat(check().status()).isEqualTo(HealthReport.DOWN);
    }

    @Test
    void storeThatRepliesIsUp() {
        assertThat(check().status()).isEqualTo(HealthReport.UP);
    }
}
