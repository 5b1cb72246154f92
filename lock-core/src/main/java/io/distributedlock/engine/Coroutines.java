package io.distributedlock.engine;

import io.distributedlock.internal.lease.CallOptions;
import java.lang.StackWalker.StackFrame;

/**
 * Keeps a Kotlin coroutine from reentering a thread's lease that a coroutine has taken in code. That one may have
 * suspended, and left its thread to the next.
 */
final class Coroutines {

    private static final boolean HAS_KOTLIN =
            Coroutines.class.getResource("/kotlin/coroutines/Continuation.class") != null;

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private Coroutines() {}

    /** Whether a suspending function calls the engine directly, and not through an annotation or {@code withLock}. */
    static boolean isCaller() {
        return HAS_KOTLIN
                && !CallOptions.areApplied()
                && STACK.walk(frames ->
                        frames.dropWhile(Coroutines::isOfEngine).limit(1).anyMatch(Coroutines::canSuspend));
    }

    private static boolean isOfEngine(StackFrame frame) {
        return frame.getClassName().startsWith("io.distributedlock.engine.");
    }

    private static boolean canSuspend(StackFrame frame) {
        return frame.getMethodName().equals("invokeSuspend")
                || frame.getDescriptor().endsWith("Lkotlin/coroutines/Continuation;)Ljava/lang/Object;");
    }

    static void refuseReentry(String name, HeldLeases engine) {
        if (CallContext.heldByThread().stream()
                .anyMatch(handle -> handle.isOfCoroutine()
                        && handle.isOf(engine)
                        && handle.name().equals(name))) {
            throw new IllegalStateException(
                    ("Lock '%s' was requested in a coroutine, and a coroutine already holds it on thread %s."
                                    + " Coroutines share threads, so both would run. Put @DistributedLock on a suspending"
                                    + " function, or use acquireAsync(request).await()")
                            .formatted(name, Thread.currentThread().getName()));
        }
    }
}
