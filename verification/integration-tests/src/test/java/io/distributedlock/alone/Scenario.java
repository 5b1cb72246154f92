package io.distributedlock.alone;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table.
 *
 * @param job {@code null} for an ordinary call
 */
record Scenario(
        Kind kind,
        Declared declared,
        Caller caller,
        Ending ending,
        Elsewhere elsewhere,
        @Nullable Job job) {

    /** How the method is called. Those of jobs describe a day on which the timer fires at 02:00. */
    enum Caller {
        DIRECT,
        /** Two calls, or two subscriptions to one stream. */
        TWICE,
        IN_TRANSACTION,
        IN_REACTIVE_TRANSACTION,
        IN_SAME_LOCK,
        IN_OTHER_LOCK,
        INTERRUPTED,
        TIMER,
        /** "Run now" through {@code ScheduledTaskHolder}. */
        BUTTON_AFTER_TIMER,
        BUTTON_BEFORE_TIMER,
        CALLS_AROUND_TIMER;

        boolean isOfJob() {
            return compareTo(TIMER) >= 0;
        }
    }

    /** What the rest of the JVM is doing. */
    enum Elsewhere {
        QUIET,
        SLOW_TRANSACTION,
        SLOW_LISTENER,
        /** The scenarios with a failing after-commit callback have just run. */
        AFTER_FAILED_CALLBACKS
    }

    static List<Scenario> calls(Elsewhere elsewhere) {
        List<Scenario> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            for (Declared declared : Declared.values()) {
                for (Caller caller : Caller.values()) {
                    for (Ending ending : Ending.values()) {
                        all.add(new Scenario(kind, declared, caller, ending, elsewhere, null));
                    }
                }
            }
        }
        return all.stream()
                .filter(scenario -> scenario.hasCaller() && scenario.hasEnding() && scenario.hasElsewhere())
                .toList();
    }

    private boolean isBasic() {
        return declared == Declared.PLAIN || declared == Declared.TX;
    }

    private boolean hasCaller() {
        return switch (caller) {
            case DIRECT -> !(declared.repeats() && (kind.isFuture() || kind == Kind.ASYNC));
            case TWICE -> isBasic() || declared == Declared.CACHE;
            case IN_TRANSACTION, IN_OTHER_LOCK -> isBasic();
            case IN_REACTIVE_TRANSACTION -> isBasic() && kind.isStream();
            case IN_SAME_LOCK -> isBasic() && kind != Kind.ASYNC; // two threads would compete
            case INTERRUPTED -> isBasic() && ending == Ending.VALUE;
            case TIMER, BUTTON_AFTER_TIMER, BUTTON_BEFORE_TIMER, CALLS_AROUND_TIMER -> false;
        };
    }

    private boolean hasEnding() {
        boolean isInTransaction = declared.isTransactional()
                || caller == Caller.IN_TRANSACTION
                || caller == Caller.IN_REACTIVE_TRANSACTION;
        return (ending == Ending.VALUE || !declared.repeats())
                && switch (ending) {
                    case NULL ->
                        caller == Caller.DIRECT
                                && isBasic()
                                && kind != Kind.BLOCKING
                                && !kind.isListener()
                                && !kind.isKotlin();
                    case REFUSED -> declared == Declared.VALID || declared == Declared.SECURED;
                    case SELF_INTERRUPT -> !kind.isStream() && caller == Caller.DIRECT;
                    case ROLLBACK_ONLY -> isInTransaction && !kind.isStream();
                    case BEFORE_COMMIT_FAILS, AFTER_COMMIT_FAILS, AFTER_COMPLETION_FAILS -> isInTransaction;
                    case CANCEL, TIMEOUT ->
                        (kind.isStream() || kind == Kind.FUTURE || kind == Kind.ASYNC) && caller != Caller.TWICE;
                    case FIRST_ONLY -> kind == Kind.FLUX || kind == Kind.FLOW;
                    case VALUE, EMPTY, THROWN, CHECKED, ERROR -> true;
                };
    }

    private boolean hasElsewhere() {
        return elsewhere == Elsewhere.QUIET
                || (isBasic()
                        && ending != Ending.AFTER_COMMIT_FAILS
                        && (caller == Caller.DIRECT || caller == Caller.TWICE || caller == Caller.IN_OTHER_LOCK));
    }

    /** Whether the caller gives up on the work, so that it may end later than the call. */
    boolean isAbandoned() {
        return ending.hangs() || ending == Ending.FIRST_ONLY;
    }

    /** Whether a failed commit ends the call while its work goes on. The caller then does not wait for the release. */
    boolean failsBeforeItsFuture() {
        return kind == Kind.FUTURE
                && declared.isTransactional()
                && (ending == Ending.BEFORE_COMMIT_FAILS || ending == Ending.AFTER_COMMIT_FAILS);
    }

    /** Whether the library lets a stream finish whose subscriber has cancelled. */
    boolean outlastsCancellation() {
        return ending.hangs()
                && (kind == Kind.MONO || kind == Kind.COROUTINE)
                && caller != Caller.IN_REACTIVE_TRANSACTION;
    }

    @Override
    public String toString() {
        return "%s %s %s %s %s".formatted(job == null ? kind : job + " job", declared, caller, ending, elsewhere);
    }
}
