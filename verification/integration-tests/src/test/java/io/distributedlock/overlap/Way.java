package io.distributedlock.overlap;

/** How the application runs its work under a lock. */
public enum Way {
    BLOCKING,
    WITH_LOCK,
    AS_LOCK,
    ASYNC,
    /** The method does its work, and returns a completed future. */
    FUTURE,
    /** The method returns the future of an executor's task. */
    FUTURE_ON_EXECUTOR,
    /** The method does its work, and returns a stream. */
    MONO,
    /** The stream does the work when it is subscribed to. */
    FLUX,
    /** The stream switches threads, and then does the work or begins its transaction. */
    MONO_ON_SCHEDULER,
    /** The other instance wants the outer one of two locks, and the transaction begins under the inner one. */
    NESTED_BLOCKING,
    NESTED_FUTURE,
    NESTED_MONO,
    /** One call takes several names, and the other instance wants the last. */
    GROUP_BLOCKING,
    GROUP_FUTURE,
    GROUP_MONO,
    COROUTINE,
    FLOW,
    JOB,
    RUN_IF_LEADER,
    /** The work starts with the granted event, and the listener of the revoked event waits for its end. */
    LEADER_EVENTS;

    boolean isLeader() {
        return this == RUN_IF_LEADER || this == LEADER_EVENTS;
    }

    boolean isKotlin() {
        return this == COROUTINE || this == FLOW;
    }

    boolean isStream() {
        return this == MONO
                || this == FLUX
                || this == MONO_ON_SCHEDULER
                || this == NESTED_MONO
                || this == GROUP_MONO
                || isKotlin();
    }

    boolean hasResult() {
        return isStream()
                || this == ASYNC
                || this == FUTURE
                || this == FUTURE_ON_EXECUTOR
                || this == NESTED_FUTURE
                || this == GROUP_FUTURE;
    }

    boolean hasSeveralLocks() {
        return name().startsWith("NESTED") || name().startsWith("GROUP");
    }
}
