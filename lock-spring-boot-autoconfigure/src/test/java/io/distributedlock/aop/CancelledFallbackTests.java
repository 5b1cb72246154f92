package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Locking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.support.TransactionSynchronization;

/** The caller cancels a call whose advice has a fallback. The work finishes and commits under the lock. */
class CancelledFallbackTests extends AbstractFallbackTests {

    private final AtomicInteger fallbacks = new AtomicInteger();

    private void cancelCallOf(Supplier<CompletableFuture<String>> work) {
        CompletableFuture<String> call = orders.place(work);
        awaitReturnOfTheMethod(call);
        call.cancel(true);
    }

    private void assertCommitsUnderTheLock() {
        await().until(hasBegun::isDone);
        assertStaysHeld(locks);
        mayCommit.complete(null);
        assertThat(outcome)
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(TransactionSynchronization.STATUS_COMMITTED);
        await().until(() -> locks.held().isEmpty());
        assertThat(Locking.isFree("orders", locks))
                .as("free despite its minHoldTime")
                .isFalse();
    }

    private CompletableFuture<String> countFallback() {
        return CompletableFuture.completedFuture("later " + fallbacks.incrementAndGet());
    }

    @Test
    void methodCommitsAndNoFallbackStarts() {
        inApplication(() -> {
            advice.fallback = this::countFallback;

            cancelCallOf(this::writeOnAnotherThread);

            assertCommitsUnderTheLock();
            assertThat(fallbacks).hasValue(0);
        });
    }

    @Test
    void fallbackOfALaterFailureCommits() {
        CompletableFuture<String> work = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = this::writeOnAnotherThread;
            cancelCallOf(() -> work);

            work.completeExceptionally(new IllegalStateException());

            assertCommitsUnderTheLock();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningFallbackCommitsIfTheMethodHasReturnedNoFuture(boolean isOpen) {
        inApplication(() -> {
            advice.isOpen = isOpen;
            advice.fallback = this::writeOnAnotherThread;

            cancelCallOf(() -> {
                throw new IllegalStateException();
            });

            assertCommitsUnderTheLock();
        });
    }

    @Test
    void workThatCompletesBeforeTheMethodReturnsKeepsItsMinHoldTime() {
        inApplication(() -> {
            CompletableFuture<String> call = orders.place(() -> CompletableFuture.completedFuture(write()));
            await().until(hasBegun::isDone);

            call.cancel(true);

            assertCommitsUnderTheLock();
        });
    }

    /** Without advice, the cancellation reaches the method's future. The exception of the commit has no reader. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void methodWithoutAdviceRollsBackWithAWarning(CapturedOutput output) {
        inApplication(() -> {
            CompletableFuture<String> call = stock.reserve(this::writeOnAnotherThread);
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            call.cancel(true);

            await().until(() -> Locking.isFree("orders", locks));
            assertRollbackFreesTheLock();
            assertThat(output).containsPattern("WARN.*Stock.reserve.* is rolled back.* blocking locked method");
        });
    }

    /** The advice's future is a minimal stage, which ignores a cancellation. */
    @Test
    @Tag("timing")
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void lockIsReleasedAfterAMinuteAndTheMethodDoesNotStartAgain(CapturedOutput output) {
        CompletableFuture<String> work = new CompletableFuture<>();
        AtomicInteger starts = new AtomicInteger();
        inApplication(() -> {
            advice.isMinimal = true;
            advice.retries = true;
            advice.fallback = this::countFallback;

            cancelCallOf(() -> starts.incrementAndGet() == 1 ? work : new CompletableFuture<>());

            await().atMost(Duration.ofMinutes(2)).until(() -> Locking.isFree("orders", locks));
            assertThat(output).containsPattern("WARN.*Orders.place.* was cancelled 60s ago");
            assertThat(work).isNotDone();
            work.completeExceptionally(new IllegalStateException());
            assertThat(fallbacks).hasValue(1);
            assertThat(starts).hasValue(1);
        });
    }
}
