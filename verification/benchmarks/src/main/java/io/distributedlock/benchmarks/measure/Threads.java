package io.distributedlock.benchmarks.measure;

import java.util.concurrent.ThreadFactory;

/** Thread factories. */
public final class Threads {

    private Threads() {}

    /** Returns a factory of daemon platform threads. */
    public static ThreadFactory platform() {
        return task -> {
            Thread thread = new Thread(task, "load");
            thread.setDaemon(true);
            return thread;
        };
    }
}
