package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.Locking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.transaction.support.TransactionSynchronization;

/** Advice inside the lock reacts to a cancellation with a fallback. Nothing may commit after the release. */
class CancelledFallbackTests extends AbstractFallbackTests {

    private CompletableFuture<String> pendingCall() {
        CompletableFuture<String> call = orders.place(CompletableFuture::new);
        awaitReturnOfTheMethod(call);
        return call;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void methodsTransactionRollsBackAlthoughTheFallbackSucceeds(boolean byLoss) {
        CompletableFuture<Lease> lease = new CompletableFuture<>();
        inApplication(() -> {
            Supplier<CompletableFuture<String>> work = () -> {
                lease.complete(locks.currentAll().get(0));
                return writeOnAnotherThread();
            };
            CompletableFuture<String> call = byLoss ? orders.placeUntilLost(work) : orders.place(work);
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            abort(call, byLoss);

            await().until(() -> Leases.isClosed(lease.join()));
            assertRollbackFreesTheLock();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fallbackRunsUnderTheLockAndRollsBack(boolean retries) {
        inApplication(() -> {
            advice.retries = retries;
            advice.fallback = this::writeOnAnotherThread;

            pendingCall().cancel(true);

            await().until(hasBegun::isDone);
            assertThat(locks.held()).hasSize(1);
            assertRollbackFreesTheLock();
        });
    }

    @Test
    void fallbackThatIsAlreadyRunningKeepsTheLock() {
        CompletableFuture<String> fallback = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> fallback;
            CompletableFuture<String> call =
                    orders.place(() -> CompletableFuture.failedFuture(new IllegalStateException()));
            awaitReturnOfTheMethod(call);

            call.cancel(true);

            assertThat(locks.held()).hasSize(1);
            fallback.complete("later");
            await().until(() -> Locking.isFree("orders", locks));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningFallbackKeepsTheLockAndRollsBackIfTheMethodHasReturnedNoFuture(boolean isOpen) {
        inApplication(() -> {
            advice.isOpen = isOpen;
            advice.fallback = this::writeOnAnotherThread;
            CompletableFuture<String> call = orders.place(() -> {
                throw new IllegalStateException();
            });
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            call.cancel(true);

            await().during(Duration.ofMillis(200))
                    .untilAsserted(() -> assertThat(locks.held()).hasSize(1));
            assertRollbackFreesTheLock();
        });
    }

    @Test
    void transactionThatOutlivesTheMethodsFutureRollsBackWhileTheFallbackRuns() {
        CompletableFuture<String> fallback = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> fallback;
            CompletableFuture<String> call = orders.place(() -> {
                var unused = writeOnAnotherThread();
                return CompletableFuture.failedFuture(new TimeoutException());
            });
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            call.cancel(true);
            mayCommit.complete(null);

            await().until(outcome::isDone);
            fallback.complete("later");
            assertRollbackFreesTheLock();
        });
    }

    /** The manual's advice for a fallback that writes: it belongs to the caller, and calls a locked method. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fallbackOfTheCallerCommitsUnderItsOwnLock(boolean byLoss) {
        inApplication(() -> {
            CompletableFuture<String> call = stock.reserve(CompletableFuture::new);
            awaitReturnOfTheMethod(call);
            CompletableFuture<String> recovered =
                    call.exceptionallyAsync(failure -> stock.reserveLater(this::write), new SimpleAsyncTaskExecutor());

            abort(call, byLoss);

            await().until(hasBegun::isDone);
            assertThat(Locking.isFree("orders", locks)).isFalse();
            mayCommit.complete(null);
            assertThat(recovered).succeedsWithin(Duration.ofMinutes(1));
            assertThat(outcome).isCompletedWithValue(TransactionSynchronization.STATUS_COMMITTED);
        });
    }

    /** The exception of the commit goes to a future that nobody reads. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void refusedWriteIsLogged(boolean byLoss, boolean hasItsOwnLock, CapturedOutput output) {
        inApplication(() -> {
            abortWithFallback(byLoss, hasItsOwnLock ? () -> stock.audit(this::write) : this::write);

            assertRollbackFreesTheLock();
            assertThat(output).containsPattern("WARN.*Orders.place.* is rolled back.* blocking locked method");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void cancellationThatDropsNoWriteIsNotLogged(boolean isReadOnly, CapturedOutput output) {
        inApplication(() -> {
            transactions.setReadOnly(isReadOnly);

            abortWithFallback(false, isReadOnly ? this::write : () -> stock.reserveLater(this::write));

            assertThat(outcome)
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isEqualTo(
                            isReadOnly
                                    ? TransactionSynchronization.STATUS_ROLLED_BACK
                                    : TransactionSynchronization.STATUS_COMMITTED);
            assertThat(output).doesNotContain("is rolled back");
        });
    }

    private void abortWithFallback(boolean byLoss, Supplier<String> fallback) {
        advice.fallback = () -> CompletableFuture.completedFuture(fallback.get());
        mayCommit.complete(null);
        CompletableFuture<String> call = orders.placeUntilLost(CompletableFuture::new);
        awaitReturnOfTheMethod(call);
        abort(call, byLoss);
    }

    @Test
    void workThatCompletesDespiteACancellationKeepsItsMinHoldTime() {
        inApplication(() -> {
            CompletableFuture<String> call = orders.place(() -> CompletableFuture.completedFuture(write()));
            await().until(hasBegun::isDone);

            call.cancel(true);
            mayCommit.complete(null);

            await().until(() -> locks.held().isEmpty());
            assertThat(outcome).isCompletedWithValue(TransactionSynchronization.STATUS_COMMITTED);
            assertThat(Locking.isFree("orders", locks)).isFalse();
        });
    }

    @Test
    void fallbackDoesNotJoinTheTransactionOfTheCallerThatCancels() {
        inApplication(() -> {
            advice.fallback = () -> CompletableFuture.completedFuture(write());
            mayCommit.complete(null);
            CompletableFuture<String> call = pendingCall();

            transactions.executeWithoutResult(status -> call.cancel(true));

            assertRollbackFreesTheLock();
        });
    }

    @Test
    @Tag("timing")
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void fallbackThatNeverEndsKeepsTheLockForOnlyAMinute(CapturedOutput output) {
        inApplication(() -> {
            advice.fallback = CompletableFuture::new;

            pendingCall().cancel(true);

            await().atMost(Duration.ofMinutes(2)).until(() -> Locking.isFree("orders", locks));
            assertThat(output).contains("was cancelled 60s ago");
        });
    }
}
