package io.distributedlock.overlap;

/** How a call ends. */
enum Ending {
    RETURN,
    EXCEPTION,
    ERROR,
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
    LOSS
}
