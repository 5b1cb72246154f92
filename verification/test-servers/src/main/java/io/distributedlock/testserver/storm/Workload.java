package io.distributedlock.testserver.storm;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.testserver.storm.History.NoteAccess;
import io.distributedlock.testserver.storm.Recorder.OpenHold;
import io.distributedlock.testserver.storm.StormProcess.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The calls of one thread in a storm. It uses only API that the released version has. */
final class Workload {

    private static final List<String> MUTEXES = names("mutex", 3);
    private static final List<String> READ_WRITE = names("read-write", 2);
    private static final List<String> SEMAPHORES = names("semaphore", 2);
    private static final List<String> CONTENDED = concat(MUTEXES, READ_WRITE, SEMAPHORES);

    /** Locks that only make groups large. */
    private static final List<String> FILLERS = names("filler", 24);

    /** Locks for holds that need renewals. They are separate, so that they do not delay the other calls. */
    private static final List<String> RENEWED = names("renewed", 2);

    private static final String CROWDED = "crowded";

    private static final List<Integer> WAIT_MILLIS = List.of(0, 0, 20, 200, 1_500);
    private static final Duration UPDATE_INTERVAL = Duration.ofMillis(50);
    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor();

    private final LockManager locks;
    private final Recorder recorder;
    private final Random random;
    private final boolean usesNotes;
    private final BooleanSupplier stopped;

    Workload(LockManager locks, Recorder recorder, Random random, boolean usesNotes, BooleanSupplier stopped) {
        this.locks = locks;
        this.recorder = recorder;
        this.random = random;
        this.usesNotes = usesNotes;
        this.stopped = stopped;
    }

    /** Returns the locks for {@link #takeTurn}. Each is used by one thread of each instance. */
    static List<String> turnLocks(int callers) {
        return names("turn", callers);
    }

    /** Returns the locks that one instance {@linkplain #reacquire reacquires}, one for each thread. */
    static List<String> ownLocks(String instance, int count) {
        return names("own-" + instance, count);
    }

    static List<String> allLocks(Settings settings) {
        List<String> owned = Storm.INSTANCES.stream()
                .flatMap(instance -> ownLocks(instance, settings.ownLocks()).stream())
                .toList();
        return concat(CONTENDED, FILLERS, RENEWED, turnLocks(settings.callers()), owned, List.of(CROWDED));
    }

    /** Makes a random call after a random delay, which keeps the storm from saturating the machine. */
    void anyCall() {
        LockSupport.parkNanos(millisUpTo(100).toNanos());
        Duration wait = Duration.ofMillis(oneOf(WAIT_MILLIS));
        switch (random.nextInt(10)) {
            case 0, 1, 2, 3, 4 -> acquire(request(oneOf(CONTENDED), wait), millisUpTo(20));
            case 5, 6 -> hold(locks.acquireAll(group(wait)));
            case 7 -> hold(acquireInterrupted(group(wait)));
            case 8 ->
                holdOrCancel(locks.startCall(group(wait)).granted(), LeaseGroup::leases)
                        .join();
            default -> burst(oneOf(CONTENDED), wait);
        }
    }

    /**
     * Acquires the same lock again, sometimes for so long that a late request about the previous claim meets the hold.
     */
    void takeTurn(String name) {
        LockSupport.parkNanos(millisUpTo(150).toNanos());
        acquire(LockRequest.of(name).waitTime(StormProcess.LEASE), millisUpTo(random.nextBoolean() ? 5 : 400));
    }

    /**
     * Acquires a lock that nobody else uses, and checks that the store keeps it until the release. A cleanup of the
     * previous claim is most likely to remove this one if the lock is free for about as long as a reply takes.
     */
    void reacquire(String name) {
        LockSupport.parkNanos(Instance.DISTANCE.minus(millisUpTo(15)).toNanos());
        try (Lease lease = locks.acquire(LockRequest.of(name).waitTime(Duration.ZERO))) {
            long promised = System.nanoTime() + lease.remaining().toNanos();
            hold(List.of(lease), millisUpTo(100).plusMillis(200));
            if (lease.release() == ReleaseOutcome.ALREADY_LOST && System.nanoTime() < promised) {
                throw new IllegalStateException("Lock '%s' was lost before the end of its lease".formatted(name));
            }
        }
    }

    void outlastLease() {
        Duration lease = StormProcess.LEASE;
        acquire(LockRequest.of(oneOf(RENEWED)).waitTime(lease), lease.plus(millisUpTo(1_000)));
    }

    /** Reads for so long that the holds of several threads leave no gap for a writer. */
    void readCrowdedLock() {
        acquire(
                LockRequest.of(CROWDED).shared().waitTime(Storm.TIMEOUT),
                millisUpTo(100).plusMillis(100));
    }

    void writeCrowdedLock() {
        acquire(LockRequest.of(CROWDED).waitTime(Storm.TIMEOUT), Duration.ZERO);
    }

    /** Runs a call, and returns whether it succeeded. An undocumented exception is recorded as a violation. */
    boolean attempt(Runnable call) {
        try {
            call.run();
            return true;
        } catch (RuntimeException e) {
            Throwable failure = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            if (!(failure instanceof LockException || failure instanceof CancellationException)) {
                recorder.error(failure);
            }
            LockSupport.parkNanos(millisUpTo(20).toNanos());
            return false;
        }
    }

    private LockRequest request(String name, Duration wait) {
        LockRequest request = LockRequest.of(name).waitTime(wait);
        request = switch (random.nextInt(40)) {
            case 0 -> request.leaseTime(Duration.ofSeconds(1));
            case 1 -> request.minHoldTime(Duration.ofMillis(30));
            case 2 -> request.maxHoldTime(millisUpTo(300).plusMillis(100));
            default -> request;
        };
        if (READ_WRITE.contains(name) && random.nextInt(5) > 0) {
            return request.shared();
        }
        return SEMAPHORES.contains(name) && random.nextInt(20) > 0 ? request.permits(Checker.PERMITS) : request;
    }

    private List<LockRequest> group(Duration wait) {
        int fillers = random.nextInt(15) == 0 ? random.nextInt(FILLERS.size()) : 0;
        return concat(someOf(CONTENDED, 2 + random.nextInt(2)), someOf(FILLERS, fillers)).stream()
                .map(name -> request(name, wait))
                .toList();
    }

    private void acquire(LockRequest request, Duration time) {
        try (Lease lease = locks.acquire(request)) {
            hold(List.of(lease), time);
        }
    }

    private LeaseGroup acquireInterrupted(List<LockRequest> group) {
        CompletableFuture<?> interrupt =
                CompletableFuture.runAsync(Thread.currentThread()::interrupt, this::afterRandomDelay);
        try {
            return locks.acquireAll(group);
        } finally {
            interrupt.join();
            Thread.interrupted();
        }
    }

    /** Starts several calls for one lock, which share grants or hand them off within the instance. */
    private void burst(String name, Duration wait) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 2 + random.nextInt(6); i > 0; i--) {
            calls.add(holdOrCancel(locks.acquireAsync(request(name, wait)), List::of));
        }
        calls.forEach(call -> attempt(call::join));
    }

    private <T> CompletableFuture<?> holdOrCancel(CompletableFuture<T> call, Function<T, List<Lease>> leasesOf) {
        if (random.nextInt(3) == 0) {
            afterRandomDelay(() -> call.cancel(false));
        }
        return call.thenCompose(granted -> {
            List<Lease> leases = leasesOf.apply(granted);
            List<OpenHold> holds = begin(leases);
            Runnable release = () -> {
                holds.forEach(OpenHold::end);
                leases.forEach(Lease::releaseAsync);
            };
            return CompletableFuture.runAsync(release, this::afterRandomDelay);
        });
    }

    private void hold(LeaseGroup group) {
        try (group) {
            hold(group.leases(), millisUpTo(20));
        }
    }

    private void hold(List<Lease> leases, Duration time) {
        List<OpenHold> holds = begin(leases);
        try {
            for (Lease lease : leases) {
                if (usesNotes && MUTEXES.contains(lease.name()) && random.nextBoolean()) {
                    replaceNote(lease);
                }
            }
            long end = System.nanoTime() + time.toNanos();
            while (System.nanoTime() < end
                    && !stopped.getAsBoolean()
                    && leases.stream().allMatch(Lease::isHeld)) {
                LockSupport.parkNanos(Math.min(end - System.nanoTime(), UPDATE_INTERVAL.toNanos()));
                holds.forEach(OpenHold::update);
            }
        } finally {
            holds.forEach(OpenHold::end);
        }
    }

    private List<OpenHold> begin(List<Lease> leases) {
        return leases.stream()
                .map(lease -> recorder.begin(lease, SEMAPHORES.contains(lease.name())))
                .toList();
    }

    private void replaceNote(Lease lease) {
        long read = lease.note().map(Long::parseLong).orElse(0L);
        long readAt = System.nanoTime();
        boolean written = attempt(() -> lease.leaveNote(Long.toString(lease.fencingToken())));
        recorder.note(new NoteAccess(lease.name(), lease.fencingToken(), read, readAt, written));
    }

    private void afterRandomDelay(Runnable task) {
        TIMER.schedule(task, millisUpTo(20).toNanos(), TimeUnit.NANOSECONDS);
    }

    private Duration millisUpTo(int bound) {
        return Duration.ofNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(bound)));
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private List<String> someOf(List<String> names, int count) {
        List<String> shuffled = new ArrayList<>(names);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
    }

    @SafeVarargs
    private static List<String> concat(List<String>... lists) {
        Stream.Builder<String> all = Stream.builder();
        for (List<String> list : lists) {
            list.forEach(all);
        }
        return all.build().toList();
    }
}
