package io.distributedlock.annotation;

/** What a call does if its lock is lost while the method runs. */
public enum OnLoss {

    /**
     * Throws {@link io.distributedlock.LockLostException} when the method has ended. If the method itself throws, its
     * exception is propagated, with this one added as suppressed. A future or stream fails in the same way; a
     * {@code Flux} emits no elements after the loss.
     */
    THROW,

    /**
     * Interrupts the method's thread immediately, and then throws as {@link #THROW} does. Code after the method never
     * sees the interrupt. Note that an interrupt closes a channel on which the thread is blocked, for example the file
     * of an embedded database.
     *
     * <p>A future, stream or coroutine is cancelled instead, and fails immediately.
     */
    INTERRUPT,

    /** Returns normally. The loss is still logged and counted. */
    IGNORE
}
