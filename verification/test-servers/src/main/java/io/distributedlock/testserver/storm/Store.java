package io.distributedlock.testserver.storm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;

/** What a storm must know about a store: its address, its guarantees and the faults of its servers. */
public final class Store {

    /** A fault of the servers. It returns when they have recovered. */
    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    record Fault(String name, boolean losesWrites, Action action) {}

    final Callable<? extends Collection<String>> leftovers;
    final List<String> arguments;
    final List<Fault> faults = new ArrayList<>();
    Duration expiry = StormProcess.LEASE;
    boolean proxied = true;
    boolean keepsNotes = true;
    boolean fair = true;
    boolean reusesKeys;

    private Store(Callable<? extends Collection<String>> leftovers, List<String> arguments) {
        this.leftovers = leftovers;
        this.arguments = arguments;
    }

    /**
     * Describes a store.
     *
     * @param leftovers a query for stored data that must disappear once all locks are free
     * @param arguments the arguments of the instances' {@code main} method. In them, each instance gets its own proxy
     *     in place of each {@code 127.0.0.1:port}
     */
    public static Store of(Callable<? extends Collection<String>> leftovers, String... arguments) {
        return new Store(leftovers, List.of(arguments));
    }

    /** Omits the network faults, for clients that discover the servers' addresses and so bypass a proxy. */
    public Store withoutProxies() {
        proxied = false;
        return this;
    }

    /** Omits notes from the workload. */
    public Store withoutNotes() {
        keepsNotes = false;
        return this;
    }

    /** Allows readers to starve a writer. */
    public Store withoutQueue() {
        fair = false;
        return this;
    }

    /** Adds threads that keep reacquiring a free lock, for backends whose consecutive claims have the same key. */
    public Store withReusedKeys() {
        reusesKeys = true;
        return this;
    }

    /** Sets how long the locks of an unreachable instance last, if that is not the lease time. */
    public Store withSession(Duration timeout) {
        expiry = timeout;
        return this;
    }

    /** Adds a fault that must not cause any violation. */
    public Store withFault(String name, Action action) {
        faults.add(new Fault(name, false, action));
        return this;
    }

    /** Adds a fault that may lose acknowledged writes. {@link Checker.Loss} defines what it excuses. */
    public Store withLossyFault(String name, Action action) {
        faults.add(new Fault(name, true, action));
        return this;
    }
}
