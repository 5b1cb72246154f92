package io.distributedlock.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PermitGuardTests {

    @Test
    void onlyAHolderBeyondThePermitsIsAViolation() {
        PermitGuard guard = new PermitGuard(2);
        guard.entered(1, 8);
        guard.entered(2, 7);
        guard.left(1);
        guard.entered(3, 9);

        assertThat(guard.violations().count()).isZero();

        guard.entered(4, 10);

        assertThat(guard.violations().first()).isEqualTo("worker 4 was holder 3 of 2 permits");
    }
}
