package io.distributedlock.testserver.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.storm.Checker.Loss;
import io.distributedlock.testserver.storm.History.Hold;
import io.distributedlock.testserver.storm.History.Kind;
import io.distributedlock.testserver.storm.History.NoteAccess;
import io.distributedlock.testserver.storm.StormProcess.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Three instances compete for locks while two of them and the servers suffer faults. The third is always there to take
 * their locks, and runs the released version if {@code lock.released} names the folder with its jars.
 *
 * <p>{@link #verify()} asserts safety, and {@link #awaitRecovery()} progress. Both failures are final. What a slow
 * machine can delay before that is awaited, and fails with a timeout that may be retried.
 */
public final class Storm implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final List<String> INSTANCES = List.of("first", "second", "spared");

    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("storm.seconds", 0));
    private static final long SEED = Long.getLong("storm.seed", 1);
    private static final String RELEASED = System.getProperty("lock.released", "");

    private final Class<?> main;
    private final Store store;
    private final Path directory;
    private final Random seeds = new Random(SEED);
    private final List<Instance> instances = new ArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final List<Loss> losses = new CopyOnWriteArrayList<>();
    private final List<Absence> absences = new CopyOnWriteArrayList<>();

    /** A time in which a process may miss a failover, because it is starting or paused. */
    private record Absence(String process, long from, long until) {}

    /**
     * Creates a storm.
     *
     * @param main the class whose {@code main} method calls {@link StormProcess#run}
     * @param directory an empty directory for the history
     */
    public Storm(Class<?> main, Store store, Path directory) {
        this.main = main;
        this.store = store;
        this.directory = directory;
    }

    /** Starts the workload, and returns when each instance has held a lock. */
    public void start() throws IOException {
        for (String name : INSTANCES) {
            boolean released = name.equals("spared") && !RELEASED.isEmpty();
            Instance instance = new Instance(main, store, directory.resolve(name), seeds.nextLong(), released);
            instances.add(instance);
            instance.launch();
        }
        instances.stream()
                .filter(Instance::isReleased)
                .forEach(instance -> instance.assertLibraryIn(Path.of(RELEASED)));
        execute(Command.START);
    }

    /** Injects faults into two instances and the servers concurrently, until the time is up and each has occurred. */
    void injectFaults() throws InterruptedException, ExecutionException {
        long end = System.nanoTime() + LENGTH.toNanos();
        List<Instance.Fault> possible = Stream.of(Instance.Fault.values())
                .filter(fault -> store.proxied || !fault.needsProxy)
                .toList();
        Schedule<Instance.Fault> ofInstances = new Schedule<>(possible, end, seeds.nextLong());
        Schedule<Store.Fault> ofServers = new Schedule<>(store.faults, end, seeds.nextLong());
        List<Callable<Boolean>> injectors = List.of(
                () -> inject(ofInstances, instances.get(0)),
                () -> inject(ofInstances, instances.get(1)),
                () -> inject(ofServers));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> injector : threads.invokeAll(injectors)) {
                injector.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean inject(Schedule<Instance.Fault> schedule, Instance instance)
            throws IOException, InterruptedException {
        instance.skewNetwork();
        for (var next = schedule.next(); next.isPresent(); next = schedule.next()) {
            // On a slow machine, a fault must still meet an instance that has recovered from the previous one.
            instance.send(Command.PROCEED);
            instance.await(Command.PROCEED);
            Instance.sleep(next.get().delay());
            faults.add(next.get().fault() + " of " + instance.process());
            long start = System.nanoTime();
            instance.suffer(next.get().fault(), next.get().length());
            if (!next.get().fault().needsProxy) {
                absences.add(new Absence(instance.process(), start, System.nanoTime() + StormProcess.LEASE.toNanos()));
            }
        }
        return true;
    }

    private boolean inject(Schedule<Store.Fault> schedule) throws Exception {
        for (var next = schedule.next(); next.isPresent(); next = schedule.next()) {
            Store.Fault fault = next.get().fault();
            // Most of the time, the store must be healthy enough to grant locks.
            Instance.sleep(next.get().delay().plus(StormProcess.LEASE));
            faults.add(fault.name());
            if (fault.losesWrites()) {
                long start = System.nanoTime();
                losses.add(new Loss(start, Long.MAX_VALUE, Set.of())); // stays if the failover does not finish
                fault.action().run();
                losses.set(
                        losses.size() - 1, new Loss(start, System.nanoTime() + StormProcess.LEASE.toNanos(), Set.of()));
                Instance.sleep(StormProcess.LEASE);
            } else {
                fault.action().run();
            }
        }
        return true;
    }

    /** Waits until all instances acquire locks again, no writer starves, no call hangs, and nothing is left over. */
    void awaitRecovery() {
        long calm = System.nanoTime();

        if (store.fair) {
            require("Readers do not starve a writer", () -> {
                execute(Command.CROWD);
                execute(Command.WRITE);
            });
        }
        require(
                "Every instance acquires locks again",
                () -> awaitNone("missing in the history", () -> missing(History.read(directory), calm)));
        require("Every call returns", () -> execute(Command.STOP));
        // The instances still run, so a leaked claim does not disappear with its session.
        require("Every lock is free", () -> {
            instances.getFirst().send(Command.ACQUIRE_EACH);
            instances.getFirst().await(Command.ACQUIRE_EACH);
        });
        require("No claim is left in the store", () -> awaitNone("leftovers", this::leftovers));
    }

    /**
     * A hang, a leak and starvation are intermittent, so a retry would hide them. The timeout is no cause, or it would
     * allow one.
     */
    static void require(String progress, Runnable wait) {
        try {
            wait.run();
        } catch (RuntimeException timeout) {
            throw new AssertionError(
                    "%s: not after the faults, with storm.seed=%d. %s".formatted(progress, SEED, timeout));
        }
    }

    /**
     * Notes outlive their locks, and the lock of the periodic cleanup stays held after a pass.
     */
    private List<String> leftovers() throws Exception {
        return store.leftovers.call().stream()
                .filter(left -> !left.contains("\nnote") && !left.contains("\ncleanup"))
                .toList();
    }

    /** Returns what must still happen, so that the checks cannot pass for lack of events. */
    private List<String> missing(History history, long calm) {
        List<String> missing = new ArrayList<>();
        List<Hold> holds = history.holds();
        for (Instance instance : instances) {
            String process = instance.process();
            if (holds.stream()
                            .filter(hold -> hold.process().equals(process) && hold.from() > calm)
                            .count()
                    < 20) {
                missing.add("holds of " + process + " after the faults");
            }
        }
        for (Kind kind : Kind.values()) {
            if (holds.stream().noneMatch(hold -> hold.kind() == kind)) {
                missing.add("a hold of the kind " + kind);
            }
        }
        if (holds.stream().noneMatch(hold -> hold.until() - hold.from() > StormProcess.LEASE.toNanos())) {
            missing.add("a renewed hold");
        }
        if (store.keepsNotes && history.notes().stream().map(NoteAccess::read).noneMatch(token -> token > 0)) {
            missing.add("a note that was read");
        }
        return missing;
    }

    private void execute(Command command) {
        instances.forEach(instance -> instance.send(command));
        instances.forEach(instance -> instance.await(command));
    }

    private static void awaitNone(String what, Callable<List<String>> query) {
        Awaitility.await(what)
                .dontCatchUncaughtExceptions() // of servers in this JVM that were killed
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .atMost(TIMEOUT)
                .until(query, List::isEmpty);
    }

    /** Returns the safety violations so far. */
    public List<String> violations() throws IOException {
        return Checker.violations(History.read(directory), losses());
    }

    private List<Loss> losses() {
        return losses.stream()
                .map(loss -> new Loss(loss.from(), loss.until(), unawareOf(loss)))
                .toList();
    }

    private Set<String> unawareOf(Loss loss) {
        return absences.stream()
                .filter(absence -> loss.overlaps(absence.from(), absence.until()))
                .map(Absence::process)
                .collect(Collectors.toSet());
    }

    /** Asserts that there was no safety violation. */
    @SuppressWarnings("SystemOut") // the test output records the size of the run
    public void verify() throws IOException {
        History history = History.read(directory);
        String run = "%s with storm.seed=%d%s: %d holds, %d note accesses, %d faults %s"
                .formatted(
                        main.getName(),
                        SEED,
                        instances.stream().anyMatch(Instance::isReleased) ? " and the released version" : "",
                        history.holds().size(),
                        history.notes().size(),
                        faults.size(),
                        faults);
        System.out.println(run);
        assertThat(Checker.violations(history, losses())).as(run).isEmpty();
    }

    @Override
    public void close() throws IOException {
        for (Instance instance : instances) {
            instance.close();
        }
    }

    /** Faults in random order. Each occurs once per round, and the first round is always completed. */
    private static final class Schedule<F> {

        record Entry<F>(F fault, Duration delay, Duration length) {}

        private final List<F> faults;
        private final long end;
        private final Random random;
        private final Deque<F> round = new ArrayDeque<>();
        private int taken;

        Schedule(List<F> faults, long end, long seed) {
            this.faults = new ArrayList<>(faults);
            this.end = end;
            this.random = new Random(seed);
        }

        synchronized Optional<Entry<F>> next() {
            boolean isFirstRound = taken++ < faults.size();
            if (faults.isEmpty() || (!isFirstRound && System.nanoTime() > end)) {
                return Optional.empty();
            }
            if (round.isEmpty()) {
                Collections.shuffle(faults, random);
                round.addAll(faults);
            }
            // The first round keeps a short storm short. Later ones leave time for the cleanups that follow a fault.
            Duration delay = Duration.ofMillis(random.nextInt(isFirstRound ? 300 : 8_000));
            return Optional.of(new Entry<>(round.remove(), delay, Duration.ofMillis(100 + random.nextInt(500))));
        }
    }
}
