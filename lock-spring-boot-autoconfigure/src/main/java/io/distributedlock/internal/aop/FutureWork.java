package io.distributedlock.internal.aop;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The work that a {@link FutureCall} has started under its locks: the method, with its inner advice.
 *
 * @param returned the future of the method or its advice; {@code null} if they threw or returned none
 * @param end completes with the outcome of the work, which ends the call
 */
record FutureWork(
        AsyncCall call, RunningCall running, @Nullable Object returned, CompletableFuture<@Nullable Object> end) {

    /** How long advice may take to end after a loss. */
    private static final long ADVICE_TIMEOUT_SECONDS = 60;

    /** Invokes the method on the calling thread. */
    static FutureWork start(AsyncCall call, RunningCall running) {
        try (AsyncCall.Scope _ = call.enter()) {
            Object returned = running.run(() ->
                    GuardedInvocation.proceedElsewhere(running.invocation().call()));
            return new FutureWork(call, running, returned, Futures.ofResult(returned));
        } catch (Throwable thrown) {
            return new FutureWork(call, running, null, CompletableFuture.failedFuture(thrown));
        }
    }

    /**
     * Cancels the work after a loss. Waiting would not protect a fallback, so the advice's future is cancelled too.
     * That may not stop the fallback, so the scope stays open to roll its transactions back.
     */
    void interrupt() {
        if (isAdviceRunning()) {
            var _ = running.scope().cancel(); // the advice may turn the cancellation into another outcome
            try (AsyncCall.Scope _ = call.enter()) { // it reacts on this thread, as part of the call
                running.futures().cancel();
            }
        }
        if (isAdviceRunning()) { // most advice ends with the method
            running.scope().delayEnd(ADVICE_TIMEOUT_SECONDS);
        }
        running.futures().cancel();
        Futures.cancel(returned);
    }

    private boolean isAdviceRunning() {
        return !end.isDone()
                && running.methodCheck()
                        .isOfAdvice(returned, running.invocation().call());
    }
}
