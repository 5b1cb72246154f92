package io.distributedlock.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Marks the requests that one call sends for several locks. A backend that batches requests starts only when it has all
 * of them; otherwise the first would get a statement of its own.
 */
public final class BatchScope {

    private static final ScopedValue<List<Runnable>> DEFERRED = ScopedValue.newInstance();

    private BatchScope() {}

    /** Runs code that sends requests. It must not wait for their replies. */
    public static void send(Runnable requests) {
        if (isOpen()) {
            requests.run();
            return;
        }
        List<Runnable> deferred = new ArrayList<>();
        try {
            ScopedValue.where(DEFERRED, deferred).run(requests);
        } finally {
            deferred.forEach(Runnable::run);
        }
    }

    /** Whether this thread is inside {@link #send}. */
    public static boolean isOpen() {
        return DEFERRED.isBound();
    }

    /** Runs a task at the end of this thread's scope, or now if there is none. */
    public static void afterwards(Runnable task) {
        if (isOpen()) {
            DEFERRED.get().add(task);
        } else {
            task.run();
        }
    }
}
