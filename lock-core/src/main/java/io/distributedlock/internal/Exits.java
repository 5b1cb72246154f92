package io.distributedlock.internal;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds threads that are blocked in {@code System.exit} while the shutdown hooks run. */
public final class Exits {

    private Exits() {}

    public static boolean isExiting(Thread thread) {
        return isExiting(thread.getStackTrace());
    }

    /** The JVM does not list its virtual threads. */
    public static List<Thread> platformThreads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> isExiting(thread.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Includes virtual threads: if no platform thread runs the hooks, as it does for a signal, a virtual one does. */
    public static boolean isAnyThreadExiting() {
        boolean isShuttingDown = isShuttingDown();
        Collection<StackTraceElement[]> stacks = Thread.getAllStackTraces().values();
        return stacks.stream().anyMatch(Exits::isExiting)
                || (isShuttingDown && stacks.stream().noneMatch(stack -> has(stack, "java.lang.Shutdown", "runHooks")));
    }

    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // it is none while the JVM runs
            return false;
        } catch (IllegalStateException _) { // hooks are running
            return true;
        }
    }

    private static boolean isExiting(StackTraceElement[] stack) {
        return has(stack, "java.lang.Runtime", "exit");
    }

    private static boolean has(StackTraceElement[] stack, String type, String method) {
        return Stream.of(stack)
                .anyMatch(frame -> frame.getClassName().equals(type)
                        && frame.getMethodName().equals(method));
    }
}
