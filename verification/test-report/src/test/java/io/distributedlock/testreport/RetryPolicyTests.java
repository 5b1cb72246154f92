package io.distributedlock.testreport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

class RetryPolicyTests {

    private static final Duration SHORT = Duration.ofMillis(20);

    @Test
    void allowsARetryAfterATimeout() {
        assertThat(new Throwable[] {
                    new TimeoutException(),
                    new AssertionError("No reply", new TimeoutException()),
                    catchThrowable(() -> briefly(await()).until(() -> false)),
                    catchThrowable(() -> briefly(await("progress"))
                            .untilAsserted(() -> assertThat(0).isOne())),
                    catchThrowable(
                            () -> assertThat(new CompletableFuture<String>()).succeedsWithin(SHORT))
                })
                .allMatch(RetryPolicy::allowsRetry);
    }

    @Test
    void allowsARetryAfterAServerDidNotStart() {
        assertThat(RetryPolicy.allowsRetry(new ServerStartException("etcd", new IllegalStateException())))
                .isTrue();
    }

    @Test
    void allowsNoRetryAfterAFailedAssertionOrAnotherException() {
        AssertionError violation = new AssertionError("two holders");
        assertThat(new Throwable[] {
                    violation,
                    new ExecutionException(violation),
                    new IllegalStateException("TimeoutException"),
                    catchThrowable(() -> assertThat(CompletableFuture.<String>failedFuture(violation))
                            .succeedsWithin(SHORT))
                })
                .noneMatch(RetryPolicy::allowsRetry);
    }

    @Test
    void allowsNoRetryAfterATimeoutThatHidesAFailedAssertion() {
        TimeoutException timeout = new TimeoutException();
        timeout.addSuppressed(new AssertionError("two holders"));

        assertThat(new Throwable[] {
                    timeout,
                    catchThrowable(() ->
                            briefly(await()).untilAsserted(() -> assertThat(2).isOne())),
                    catchThrowable(() -> briefly(await("one run"))
                            .untilAsserted(() -> assertThat(2).isOne()))
                })
                .noneMatch(RetryPolicy::allowsRetry);
    }

    private static ConditionFactory briefly(ConditionFactory wait) {
        return wait.pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .pollDelay(Duration.ZERO)
                .atMost(SHORT);
    }
}
