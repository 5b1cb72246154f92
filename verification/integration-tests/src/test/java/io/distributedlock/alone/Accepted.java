package io.distributedlock.alone;

import static io.distributedlock.alone.Difference.NONE;
import static io.distributedlock.alone.Ending.AFTER_COMMIT_FAILS;
import static io.distributedlock.alone.Ending.BEFORE_COMMIT_FAILS;
import static io.distributedlock.alone.Ending.NULL;
import static io.distributedlock.alone.Ending.SELF_INTERRUPT;
import static io.distributedlock.alone.Ending.THROWN;
import static io.distributedlock.alone.Ending.VALUE;
import static io.distributedlock.alone.Scenario.Caller.BUTTON_AFTER_TIMER;
import static io.distributedlock.alone.Scenario.Caller.BUTTON_BEFORE_TIMER;
import static io.distributedlock.alone.Scenario.Caller.INTERRUPTED;
import static io.distributedlock.alone.Scenario.Caller.IN_TRANSACTION;
import static io.distributedlock.alone.Scenario.Caller.TIMER;
import static io.distributedlock.alone.Scenario.Caller.TWICE;

/** The differences that docs/what-the-annotation-changes.md lists. */
enum Accepted {
    INTERRUPTED_CALLER("An interrupted thread gets no lock"),
    VALIDATED_TWICE("Arguments are validated twice"),
    NO_THREAD_LOCALS("Your own thread-locals are missing"),
    OUTSIDE_TRANSACTION("The method runs outside the caller's transaction"),
    NO_INTERRUPT_FLAG("The interrupt flag is not shared"),
    FAILS_INSTEAD_OF_THROWING("An exception arrives in the future or stream"),
    ONLY_THE_WAIT_ENDS("A timeout or a cancellation ends only the caller's wait"),
    FUTURE_IS_NOT_RETRIED("`@Retryable` does not retry a future"),
    UNWRAPPED("Handlers get no `CompletionException`"),
    CANNOT_JOIN("A `@Transactional` future is refused in its caller's transaction"),
    CALLED_FOR_EACH_SUBSCRIPTION("The method is called for each subscription"),
    NULL_IS_EMPTY("`null` is an empty stream"),
    MIN_HOLD_TIME("A job is skipped during its `minHoldTime`"),
    BUTTON_IS_THE_RUN("With `takeOver`, \"run now\" counts as the scheduled run"),
    ONE_CALL_PER_FIRING("With `takeOver`, a firing calls the method once");

    /** As on that page. */
    final String heading;

    Accepted(String heading) {
        this.heading = heading;
    }

    boolean covers(Difference d) {
        Job job = d.scenario().job();
        Declared declared = d.scenario().declared();
        boolean isOnAnotherThread =
                job == null && (d.kind().isFuture() || d.kind().isStream());
        return switch (this) {
            case INTERRUPTED_CALLER ->
                d.isCalledBy(INTERRUPTED) && !isOnAnotherThread && d.kind() != Kind.ASYNC && isNotRun(d);
            case VALIDATED_TWICE -> d.isIn("validations") && d.with().equals(d.without() + "," + d.without());
            case NO_THREAD_LOCALS -> isOnAnotherThread && d.is("method.outerTenant", "acme", "null");
            case OUTSIDE_TRANSACTION -> isOnAnotherThread && d.isCalledBy(IN_TRANSACTION) && isOutsideTransaction(d);
            case NO_INTERRUPT_FLAG ->
                isOnAnotherThread
                        && ((d.isCalledBy(INTERRUPTED) && d.is("method.interrupted", "true", "false"))
                                || (d.endsWith(SELF_INTERRUPT) && d.is("callerIsInterrupted", "true", "false")));
            case FAILS_INSTEAD_OF_THROWING -> isOnAnotherThread && throwsWithoutTheLibrary(d) && failsLater(d);
            case FUTURE_IS_NOT_RETRIED ->
                d.kind().isFuture() && declared.retries() && throwsWithoutTheLibrary(d) && d.isFewerRuns();
            case UNWRAPPED ->
                d.kind().isFuture()
                        && d.isIn("result")
                        && d.with().equals(d.without().replace("CompletionException<", ""));
            case ONLY_THE_WAIT_ENDS ->
                d.kind() == Kind.FUTURE
                        ? d.is("workHasTimedOut", "true", "false") || d.is("workIsCancelled", "true", "false")
                        : d.scenario().outlastsCancellation() && d.isIn("signals", "rows", "callbacks");
            case CANNOT_JOIN ->
                d.kind().isFuture()
                        && d.isCalledBy(IN_TRANSACTION)
                        && declared.isTransactional()
                        && (d.with().equals(NONE)
                                || d.with().equals("0")
                                || d.with().equals("throws IllegalStateException"));
            case CALLED_FOR_EACH_SUBSCRIPTION ->
                d.kind().isStream()
                        && (d.is("calledBeforeSubscription", "true", "false")
                                || (d.isIn("calls")
                                        && !d.with().equals("0")
                                        && (job != null || d.isCalledBy(TWICE) || declared.retries())));
            case NULL_IS_EMPTY ->
                d.kind().isStream()
                        && d.endsWith(NULL)
                        && ((d.isIn("result") && d.with().equals("completes"))
                                || d.is("calledBeforeSubscription", NONE, "false"));
            case MIN_HOLD_TIME ->
                job == Job.HELD
                        && d.endsWith(VALUE, AFTER_COMMIT_FAILS)
                        && !d.isCalledBy(TIMER)
                        && (d.isFewerRuns()
                                || (d.facet().startsWith("runs by") && d.with().endsWith("0")));
            case BUTTON_IS_THE_RUN ->
                job != null
                        && job.takesOver()
                        && d.isCalledBy(BUTTON_AFTER_TIMER, BUTTON_BEFORE_TIMER)
                        && (d.isFewerRuns()
                                || (d.with().equals("0")
                                        && d.isIn(
                                                d.isCalledBy(BUTTON_AFTER_TIMER)
                                                        ? "runs by button"
                                                        : "runs by timer")));
            case ONE_CALL_PER_FIRING ->
                job != null
                        && job.takesOver()
                        && declared == Declared.REPEAT_OUTSIDE
                        && (d.isFewerRuns() || d.is("runs by timer", "2", "1") || d.is("runs by button", "2", "1"));
        };
    }

    private static boolean isNotRun(Difference d) {
        return (d.isIn("calls", "runs", "rows") && d.with().equals("0"))
                || (d.isIn("callbacks", "callerIsInterrupted") && d.with().equals(NONE))
                || (d.isIn("result") && d.with().startsWith("throws LockInterruptedException"));
    }

    /**
     * A stream has its own reactive transaction, but a future's writes and callbacks move to another one, or to none.
     */
    private static boolean isOutsideTransaction(Difference d) {
        if (d.facet().endsWith(".transaction")) {
            return !d.facet().startsWith("afterwards");
        }
        return d.kind().isFuture()
                && ((d.isIn("callbacks", "callersTransaction") && d.with().equals(NONE))
                        || (d.isIn("rows", "result") && d.endsWith(BEFORE_COMMIT_FAILS, AFTER_COMMIT_FAILS)));
    }

    /** The transaction of a method that returns a future is committed before it returns. */
    private static boolean throwsWithoutTheLibrary(Difference d) {
        return d.endsWith(THROWN) || (d.kind().isFuture() && d.endsWith(BEFORE_COMMIT_FAILS, AFTER_COMMIT_FAILS));
    }

    private static boolean failsLater(Difference d) {
        return (d.isIn("result")
                        && d.without().startsWith("throws own")
                        && d.with().matches("fails .*own IllegalStateException"))
                || (d.isIn("callerIsInterrupted", "calledBeforeSubscription")
                        && d.without().equals(NONE)
                        && d.with().equals("false"))
                || d.is("outerAspectCaught", "own IllegalStateException", NONE);
    }
}
