package io.distributedlock.observe.internal;

import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import java.util.function.UnaryOperator;

/**
 * Propagates a thread's context to other threads: the trace, and anything else that the application registered with
 * Micrometer.
 */
public final class ContextPropagation {

    private static final ContextSnapshotFactory SNAPSHOTS =
            ContextSnapshotFactory.builder().build();

    private ContextPropagation() {}

    /**
     * Captures the context of the calling thread.
     *
     * @return a decorator that makes a task run with this context on any thread
     */
    public static UnaryOperator<Runnable> capture() {
        ContextSnapshot snapshot = SNAPSHOTS.captureAll();
        return snapshot::wrap;
    }
}
