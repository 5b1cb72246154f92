package io.distributedlock.benchmarks.child;

import com.sun.management.OperatingSystemMXBean;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.measure.Failures;
import io.distributedlock.benchmarks.measure.Threads;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Holds many locks and measures the cost. Some locks are thread-bound, so the acquiring thread also releases. */
final class HeldLocks {

    /** Enough threads that acquiring the locks does not take longer than holding them. */
    private static final int THREADS = 16;

    private final Clients clients;
    private final List<ExecutorService> threads = new ArrayList<>();
    private final List<List<Mutex>> held = new ArrayList<>();

    HeldLocks(Clients clients) {
        this.clients = clients;
        for (int i = 0; i < THREADS; i++) {
            threads.add(Executors.newSingleThreadExecutor(Threads.platform()));
            held.add(new ArrayList<>());
        }
    }

    /**
     * Acquires locks. Arguments: adapter, name prefix, count. Replies with the heap bytes per lock and any failures.
     */
    String hold(List<String> arguments) throws Exception {
        int count = Integer.parseInt(arguments.get(2));
        List<List<Mutex>> more = mutexes(arguments);
        long before = usedHeap();
        String failures = onAllThreads(more, Mutex::acquire);
        double bytes = (usedHeap() - before) / (double) count;
        for (int i = 0; i < THREADS; i++) {
            held.get(i).addAll(more.get(i));
        }
        return bytes + " " + failures;
    }

    /** Idles. Argument: seconds. Replies with this JVM's CPU usage during that time, as a fraction of one core. */
    String rest(List<String> arguments) throws InterruptedException {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long cpu = system.getProcessCpuTime();
        long start = System.nanoTime();
        Thread.sleep((long) (Double.parseDouble(arguments.getFirst()) * 1000));
        return Double.toString((system.getProcessCpuTime() - cpu) / (double) (System.nanoTime() - start));
    }

    /** Releases all locks. Replies with any failures; releasing a lost lease fails. */
    String release(List<String> arguments) throws Exception {
        String failures = onAllThreads(held, Mutex::release);
        held.forEach(List::clear);
        return failures;
    }

    /** Created before the heap is measured: names and mutexes count as the caller's memory, not the lease's. */
    private List<List<Mutex>> mutexes(List<String> arguments) {
        List<List<Mutex>> mutexes = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            mutexes.add(new ArrayList<>());
        }
        LockClient client = clients.of(arguments.get(0));
        int count = Integer.parseInt(arguments.get(2));
        for (int i = 0; i < count; i++) {
            mutexes.get(i % THREADS).add(client.mutex(arguments.get(1) + i));
        }
        return mutexes;
    }

    private interface Step {
        void on(Mutex mutex) throws Exception;
    }

    private String onAllThreads(List<List<Mutex>> mutexes, Step step) throws Exception {
        Failures failures = new Failures();
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            List<Mutex> mine = mutexes.get(i);
            running.add(threads.get(i)
                    .submit(() -> mine.forEach(mutex -> {
                        try {
                            step.on(mutex);
                        } catch (Exception e) {
                            failures.add(e.toString());
                        }
                    })));
        }
        for (Future<?> each : running) {
            each.get();
        }
        return failures.text();
    }

    private static long usedHeap() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            System.gc();
            Thread.sleep(200);
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
