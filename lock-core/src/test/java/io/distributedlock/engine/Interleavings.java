package io.distributedlock.engine;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckAssertionError;

/** Runs a race in many reproducible interleavings, on a machine that may be busy. */
public final class Interleavings {

    /** The whole message if one run exceeds 30 s. A deadlock that Lincheck finds is reported with its interleaving. */
    private static final String TIMEOUT = "= Concurrent test has hung =";

    private Interleavings() {}

    /**
     * Loading and instrumenting classes counts against the time limit of the first run, which cannot be configured. The
     * interleavings are the same in each attempt, so a real hang also fails the second one.
     */
    public static void explore(int invocations, Runnable race) {
        race.run();
        try {
            Lincheck.runConcurrentTest(invocations, race);
        } catch (LincheckAssertionError e) {
            if (!TIMEOUT.equals(String.valueOf(e.getMessage()).strip())) {
                throw e;
            }
            Lincheck.runConcurrentTest(invocations, race);
        }
    }

    /** An assertion for use in a race. AssertJ fails there: Lincheck calls equals on its objects, which throws. */
    public static void require(boolean condition, String failure) {
        if (!condition) {
            throw new AssertionError(failure);
        }
    }

    /** Runs each action on a thread of its own, and waits for all of them. */
    static void atOnce(Runnable... actions) {
        List<Thread> threads = new ArrayList<>();
        for (Runnable action : actions) {
            Thread thread = new Thread(action);
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
