package io.distributedlock.alone;

/** How the work ends. */
enum Ending {
    VALUE,
    EMPTY,
    /** The method returns {@code null} instead of a future, stream or {@code Optional}. */
    NULL,
    /** The method throws, even if it could return a failed future or stream. */
    THROWN,
    CHECKED,
    ERROR,
    /** Validation or method security rejects the call. */
    REFUSED,
    SELF_INTERRUPT,
    ROLLBACK_ONLY,
    BEFORE_COMMIT_FAILS,
    AFTER_COMMIT_FAILS,
    AFTER_COMPLETION_FAILS,
    CANCEL,
    TIMEOUT,
    /** The subscriber takes one element. */
    FIRST_ONLY;

    boolean fails() {
        return this == CHECKED || this == ERROR;
    }

    boolean hangs() {
        return this == CANCEL || this == TIMEOUT;
    }
}
