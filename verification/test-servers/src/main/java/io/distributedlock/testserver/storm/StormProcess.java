package io.distributedlock.testserver.storm;

import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockBackend;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The process of an {@link Instance}. It executes each {@link Command} on its standard input, and then prints it. A
 * command that cannot finish keeps trying, so that the test fails with a timeout.
 */
@SuppressWarnings("SystemOut") // the test reads the output
public final class StormProcess {

    /** The lease time of nearly all calls, and the longest one. */
    public static final Duration LEASE = Duration.ofMillis(2_500);

    enum Command {
        /** Acquires a first lock, and starts the workload. */
        START,
        /** Waits until the workload has acquired more locks. */
        PROCEED,
        /** Starts readers that keep a lock taken. */
        CROWD,
        /** Acquires that lock exclusively. */
        WRITE,
        /** Ends the workload, and waits until all calls have returned and the engine is empty. */
        STOP,
        /** Waits until each lock is free. */
        ACQUIRE_EACH
    }

    /** What an instance tells its process, on the first lines of its input. */
    record Settings(String instance, String historyFile, long seed, int callers, int ownLocks, boolean usesNotes) {

        List<String> lines() {
            return List.of(instance, historyFile, "" + seed, "" + callers, "" + ownLocks, "" + usesNotes);
        }

        static Settings read(BufferedReader lines) throws IOException {
            return new Settings(
                    lines.readLine(),
                    lines.readLine(),
                    Long.parseLong(lines.readLine()),
                    Integer.parseInt(lines.readLine()),
                    Integer.parseInt(lines.readLine()),
                    Boolean.parseBoolean(lines.readLine()));
        }
    }

    private final LockEngine locks;
    private final Settings settings;
    private final Recorder recorder;
    private final Random seeds;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    private StormProcess(LockBackend backend, Settings settings) throws IOException {
        this.locks = LockEngine.builder(backend).leaseTime(LEASE).build();
        this.settings = settings;
        this.recorder = new Recorder(settings.historyFile());
        this.seeds = new Random(settings.seed());
    }

    /** The {@code main} method of the process. It runs until it is killed or its input ends. */
    public static void run(LockBackend backend) throws IOException, InterruptedException {
        BufferedReader test = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        StormProcess process = new StormProcess(backend, Settings.read(test));
        System.out.println(Instance.LIBRARY
                + LockEngine.class.getProtectionDomain().getCodeSource().getLocation());
        for (String command = test.readLine(); command != null; command = test.readLine()) {
            process.execute(Command.valueOf(command));
            System.out.println(command);
        }
        System.exit(0);
    }

    private void execute(Command command) throws InterruptedException {
        switch (command) {
            case START -> start();
            case PROCEED -> awaitHolds(10);
            case CROWD -> {
                repeat(2, Workload::readCrowdedLock);
                retry(Workload::readCrowdedLock);
            }
            case WRITE -> retry(Workload::writeCrowdedLock);
            case STOP -> stop();
            case ACQUIRE_EACH -> Workload.allLocks(settings).forEach(this::awaitFree);
        }
    }

    private void start() {
        int callers = settings.callers();
        retry(Workload::readCrowdedLock);
        repeat(callers, Workload::anyCall);
        Workload.turnLocks(callers).forEach(name -> repeat(1, workload -> workload.takeTurn(name)));
        Workload.ownLocks(settings.instance(), settings.ownLocks())
                .forEach(name -> repeat(1, workload -> workload.reacquire(name)));
        repeat(1, Workload::outlastLease);
    }

    private void awaitHolds(int count) throws InterruptedException {
        long goal = recorder.holds() + count;
        while (recorder.holds() < goal) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        while (!locks.held().isEmpty() || !locks.waiting().isEmpty()) {
            System.out.println("Still held: " + locks.held() + ", waiting: " + locks.waiting());
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    private void awaitFree(String name) {
        Workload workload = workload();
        while (!workload.attempt(
                () -> locks.acquire(LockRequest.of(name).waitTime(LEASE)).close())) {
            System.out.println("Still taken: " + name);
        }
    }

    private void retry(Consumer<Workload> call) {
        Workload workload = workload();
        while (!workload.attempt(() -> call.accept(workload))) {
            System.out.println("Retrying");
        }
    }

    private void repeat(int threadCount, Consumer<Workload> call) {
        for (int i = 0; i < threadCount; i++) {
            Workload workload = workload();
            Thread thread = new Thread(() -> {
                while (!stopped) {
                    workload.attempt(() -> call.accept(workload));
                }
            });
            thread.setUncaughtExceptionHandler((_, error) -> recorder.error(error));
            threads.add(thread);
            thread.start();
        }
    }

    private Workload workload() {
        return new Workload(locks, recorder, new Random(seeds.nextLong()), settings.usesNotes(), () -> stopped);
    }
}
