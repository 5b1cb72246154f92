package io.distributedlock.internal.lease;

import java.util.Optional;
import java.util.function.Supplier;

/** The open leases of one thread in all engines, for code that knows where the thread's tasks begin and end. */
public abstract class ThreadLeases {

    private static volatile Supplier<Optional<? extends ThreadLeases>> access = Optional::empty;

    /** Called once, when the engine's class is initialized. */
    public static void provide(Supplier<Optional<? extends ThreadLeases>> ofThread) {
        access = ofThread;
    }

    /** Returns the leases of the calling thread; empty if it has none. */
    public static Optional<? extends ThreadLeases> ofThread() {
        return access.get();
    }

    /** Marks the leases that are open now. */
    public abstract void markLeftOpen();

    /** Makes the thread forget the marked leases. They stay open and are renewed, and any thread can close them. */
    public abstract void detachLeftOpen();

    /** Whether the application has to close one of these leases, as opposed to an annotation. */
    public abstract boolean hasLeaseInCode();
}
