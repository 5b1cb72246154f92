package io.distributedlock.overlap;

/** How a call ends. */
enum Ending {
    RETURN,
    EXCEPTION,
    ERROR,
    /**
     * The work throws what a call for another lock throws in an outage, which {@code onOutage} must not take for its
     * own.
     */
    FOREIGN_OUTAGE,
    FOREIGN_CONTENTION,
    FOREIGN_LOSS,
    /** The caller cancels the future, subscription or coroutine. */
    CANCELLATION,
    /** The calling thread is interrupted. */
    INTERRUPT,
    /** The caller's timeout on the future or stream elapses. */
    TIMEOUT,
    WAIT_TIME,
    SHUTDOWN,
    STEP_DOWN,
    /** The store is down, and {@code onOutage = RUN} applies where the way has it. */
    OUTAGE,
    /** The lock is lost, as after a long pause or the {@code maxHoldTime}. */
    LOSS;

    boolean isExceptionOfTheLibrary() {
        return name().startsWith("FOREIGN");
    }
}
