package io.distributedlock.testserver.storm;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;

class ProgressTests {

    /** A test is retried if its failure is a timeout, or was caused by one. */
    @Test
    void missingProgressIsNotReportedAsATimeout() {
        assertThatThrownBy(() -> Storm.require("Every call returns", () -> {
                    throw new ConditionTimeoutException("still waiting");
                }))
                .isExactlyInstanceOf(AssertionError.class)
                .hasNoCause()
                .hasMessageContainingAll("Every call returns", "storm.seed=", "still waiting");
    }
}
