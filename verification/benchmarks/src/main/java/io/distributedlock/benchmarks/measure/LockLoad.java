package io.distributedlock.benchmarks.measure;

import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Runs threads that acquire and release locks. Each slice gets new guards, which start from the last token that the
 * previous slice saw for the same name.
 */
public final class LockLoad {

    private final ThreadFactory threads;
    private final int count;
    private final double seconds;
    private final long workNanos;
    private final Map<String, HeapGuard> guards = new HashMap<>();

    /**
     * Creates a load that can run several slices in sequence.
     *
     * @param threads the thread factory
     * @param count the number of threads
     * @param seconds the duration of a slice
     * @param workNanos how long each lock is held
     */
    public LockLoad(ThreadFactory threads, int count, double seconds, long workNanos) {
        this.threads = threads;
        this.count = count;
        this.seconds = seconds;
        this.workNanos = workNanos;
    }

    /** Runs a slice in which all threads contend for one lock. */
    public Slice onOneName(LockClient client, String name) {
        HeapGuard guard = nextGuard(name);
        List<LockStep> steps = new ArrayList<>();
        Slice slice = Load.run(
                threads,
                count,
                number -> step(steps, number, client, new String[] {name}, new Guard[] {guard}),
                seconds);
        guard.end(steps.stream().mapToLong(LockStep::entries).sum());
        return withViolations(slice, List.of(guard));
    }

    /**
     * Runs this JVM's part of a slice in which several JVMs contend for one lock.
     *
     * @param client the client to lock with
     * @param name the lock name
     * @param guard the guard that all JVMs share
     * @param firstWorker the offset of this JVM's worker IDs
     * @return the result in this JVM
     */
    public Slice onSharedName(LockClient client, String name, Guard guard, int firstWorker) {
        Slice slice = Load.run(
                threads,
                count,
                number ->
                        step(new ArrayList<>(), firstWorker + number, client, new String[] {name}, new Guard[] {guard}),
                seconds);
        return withViolations(slice, List.of(guard));
    }

    /** Runs a slice in which each thread cycles through {@code namesEach} locks that no other thread uses. */
    public Slice onOwnNames(LockClient client, String prefix, int namesEach) {
        List<HeapGuard> all = new ArrayList<>();
        List<LockStep> steps = new ArrayList<>();
        Slice slice = Load.run(
                threads,
                count,
                number -> {
                    String[] names = new String[namesEach];
                    Guard[] own = new Guard[namesEach];
                    for (int i = 0; i < namesEach; i++) {
                        names[i] = prefix + ":" + number + ":" + i;
                        HeapGuard guard = nextGuard(names[i]);
                        all.add(guard);
                        own[i] = guard;
                    }
                    return step(steps, number, client, names, own);
                },
                seconds);
        return withViolations(slice, all);
    }

    /**
     * Each thread has a mutex from the supplier, and one guard checks them all.
     *
     * @param mutexes called once for each thread
     * @param guard a new guard for this slice
     * @return the result of the slice
     */
    public Slice onMutexes(Supplier<Mutex> mutexes, Guard guard) {
        Slice slice = Load.run(
                threads,
                count,
                number -> new LockStep(number + 1, new Mutex[] {mutexes.get()}, new Guard[] {guard}, workNanos),
                seconds);
        return withViolations(slice, List.of(guard));
    }

    private HeapGuard nextGuard(String name) {
        HeapGuard last = guards.get(name);
        HeapGuard next = last == null ? new HeapGuard() : last.next();
        guards.put(name, next);
        return next;
    }

    private LockStep step(List<LockStep> steps, int number, LockClient client, String[] names, Guard[] guards) {
        Mutex[] mutexes = Arrays.stream(names).map(client::mutex).toArray(Mutex[]::new);
        LockStep step = new LockStep(number + 1, mutexes, guards, workNanos);
        steps.add(step);
        return step;
    }

    private static Slice withViolations(Slice slice, List<? extends Guard> guards) {
        long violations =
                guards.stream().mapToLong(guard -> guard.violations().count()).sum();
        String remark = guards.stream()
                .map(guard -> guard.violations().first())
                .filter(first -> !first.isEmpty())
                .findFirst()
                .orElse(slice.remark());
        return new Slice(slice.seconds(), slice.grants(), violations, remark);
    }
}
