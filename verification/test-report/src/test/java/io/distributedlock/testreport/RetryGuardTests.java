package io.distributedlock.testreport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.testkit.engine.EngineTestKit;

class RetryGuardTests {

    /** Each test fails in its first run only. */
    @EnabledIf("isStartedByTheseTests")
    static class Examples {

        private static int violations;
        private static int timeouts;

        static boolean isStartedByTheseTests(ExtensionContext context) {
            return context.getConfigurationParameter("examples").isPresent();
        }

        @Test
        void seesAViolationOnce() {
            assertThat(violations++).isPositive();
        }

        @Test
        void timesOutOnce() throws TimeoutException {
            if (timeouts++ == 0) {
                throw new TimeoutException();
            }
        }
    }

    @Test
    void aViolationFailsEveryRerun() {
        assertThat(passes("seesAViolationOnce")).isFalse();
        assertThat(passes("seesAViolationOnce")).isFalse();
        assertThat(passes("seesAViolationOnce")).isFalse();
    }

    @Test
    void aTimeoutIsRetried() {
        assertThat(passes("timesOutOnce")).isFalse();
        assertThat(passes("timesOutOnce")).isTrue();
    }

    private static boolean passes(String method) {
        return EngineTestKit.engine("junit-jupiter")
                        .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                        .configurationParameter("examples", "true")
                        .selectors(selectMethod(Examples.class, method))
                        .execute()
                        .testEvents()
                        .succeeded()
                        .count()
                == 1;
    }
}
