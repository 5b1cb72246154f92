package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.ScheduledLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import reactor.core.publisher.Mono;

/** A failed job does not count as done: its lock is not kept for the minHoldTime, and no retry is skipped. */
class FailedJobTests {

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    static class Retries {}

    static class Jobs {

        @Autowired
        LockManager locks;

        private int runs;
        private CompletableFuture<Lease> other = new CompletableFuture<>();

        public int runs() {
            return runs;
        }

        private void failTwice() {
            if (++runs < 3) {
                throw new IllegalStateException("the mail server is unavailable");
            }
        }

        @ScheduledLock("invoices")
        @Retryable(maxRetries = 3, delay = 1)
        public void retried() {
            failTwice();
        }

        @ScheduledLock("invoices")
        public void once() {
            failTwice();
        }

        @ScheduledLock("invoices")
        public CompletableFuture<Void> future() {
            return CompletableFuture.runAsync(this::failTwice);
        }

        @ScheduledLock("invoices")
        public Mono<Void> reactive() {
            return Mono.fromRunnable(this::failTwice);
        }

        @ScheduledLock("invoices")
        @Retryable(maxRetries = 1, delay = 1)
        public void overtaken() {
            other = locks.acquireAsync(LockRequest.of("invoices").waitTime(Duration.ofSeconds(20)));
            throw new IllegalStateException("another instance gets its turn");
        }

        public CompletableFuture<Lease> other() {
            return other;
        }
    }

    private static void run(BiConsumer<Jobs, LockManager> test) {
        Locking.application(Jobs.class, Retries.class)
                .run(context -> test.accept(context.getBean(Jobs.class), context.getBean(LockManager.class)));
    }

    @Test
    void jobIsRetriedByAnnotation() {
        run((jobs, locks) -> {
            jobs.retried();
            assertThat(jobs.runs()).isEqualTo(3);
            assertThat(Locking.isFree("invoices", locks))
                    .as("after the job is done")
                    .isFalse();
        });
    }

    @Test
    void jobIsRetriedManually() {
        run((jobs, _) -> {
            assertThatIllegalStateException().isThrownBy(jobs::once);
            assertThatIllegalStateException().isThrownBy(jobs::once);
            jobs.once();
            jobs.once();
            assertThat(jobs.runs()).as("the last call is skipped").isEqualTo(3);
        });
    }

    @Test
    void asynchronousJobsAreRetried() {
        run((jobs, _) -> {
            assertThatThrownBy(() -> jobs.future().join()).isInstanceOf(CompletionException.class);
            assertThatThrownBy(() -> jobs.reactive().block()).isInstanceOf(IllegalStateException.class);
            jobs.future().join();
            jobs.reactive().block();
            assertThat(jobs.runs()).as("the last call is skipped").isEqualTo(3);
        });
    }

    @Test
    void retryThatFindsTheLockTakenGetsTheException() {
        run((jobs, _) -> {
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(jobs::overtaken)
                    .satisfies(e -> assertThat(e.getSuppressed()).hasOnlyElementsOfType(IllegalStateException.class));
            jobs.other().join().close();
        });
    }
}
