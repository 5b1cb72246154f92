package io.distributedlock.aop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work that a {@link FutureCall} has started under its locks: the method, with its inner advice.
 *
 * @param returned the future of the method or its advice; {@code null} if they threw or returned none
 * @param end completes with the outcome of the work, which ends the call
 */
record FutureWork(
        AsyncCall call, RunningCall running, @Nullable Object returned, CompletableFuture<@Nullable Object> end) {

    private static final Logger log = LoggerFactory.getLogger(FutureWork.class);

    /** How long advice may take to end after a cancellation or a loss. */
    private static final long ADVICE_TIMEOUT_SECONDS = 60;

    /** Invokes the method on the calling thread. */
    static FutureWork start(AsyncCall call, RunningCall running) {
        try (AsyncCall.Scope onThread = call.enter()) {
            Object returned = running.run(() ->
                    GuardedInvocation.proceedElsewhere(running.invocation().call()));
            return new FutureWork(call, running, returned, Futures.ofResult(returned));
        } catch (Throwable thrown) {
            return new FutureWork(call, running, null, CompletableFuture.failedFuture(thrown));
        }
    }

    /**
     * If advice has returned a future of its own, cancels only that of the method, if there is one. The advice may run
     * a fallback, which must be part of the call, and the locks are held until it has ended.
     */
    void cancel(Executor threads) {
        if (!isAdviceRunning()) {
            cancelEverything();
            return;
        }
        var unused = running.scope().cancel(); // the end of the work waits for the commits
        // On the cancelling thread, a fallback would join that thread's transaction.
        threads.execute(this::cancelMethod);
        end.handle((value, failure) -> true)
                .completeOnTimeout(false, ADVICE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenAcceptAsync(this::cancelAdviceUnless, threads);
    }

    /**
     * Cancels the work after a loss. Waiting would not protect a fallback, so the advice's future is cancelled too.
     * That may not stop the fallback, so the scope stays open to roll its transactions back.
     */
    void interrupt() {
        if (isAdviceRunning()) {
            var unused = running.scope().cancel(); // the advice may turn the cancellation into another outcome
            cancelMethod();
        }
        if (isAdviceRunning()) { // most advice ends with the method
            running.scope().delayEnd(ADVICE_TIMEOUT_SECONDS);
        }
        cancelEverything();
    }

    private boolean isAdviceRunning() {
        return !end.isDone()
                && running.methodCheck().isOfAdvice(returned, running.invocation().call());
    }

    /** The advice reacts on this thread, as part of the call. */
    private void cancelMethod() {
        try (AsyncCall.Scope onThread = call.enter()) {
            running.futures().cancel();
        }
    }

    private void cancelEverything() {
        running.futures().cancel();
        Futures.cancel(returned);
    }

    private void cancelAdviceUnless(boolean hasEnded) {
        if (!hasEnded) {
            log.warn(
                    "{} was cancelled {}s ago, and advice inside its lock has not completed its future. Trying to"
                            + " cancel that future and release the lock, although a fallback may still be running."
                            + " Give the fallback a shorter timeout, or make the aspect fail its future"
                            + " when it gets a CancellationException",
                    running.invocation().locked(),
                    ADVICE_TIMEOUT_SECONDS);
            Futures.cancel(returned);
        }
    }
}
