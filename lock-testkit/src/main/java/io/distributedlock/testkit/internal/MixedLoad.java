package io.distributedlock.testkit.internal;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.internal.Durations;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * The workload of one of several processes that contend for the same lock. Of every four acquisitions (<i>turns</i>),
 * one is exclusive, one is shared with at most two other holders, and two are shared without a limit. Each holder
 * checks that the store lists it.
 *
 * <p>Processes may run different versions of the library, so this class calls only API that all of them have.
 *
 * @param backend the backend under test
 * @param occupancy the record of holders, shared by all processes
 */
public record MixedLoad(LockBackend backend, Occupancy occupancy) {

    private static final String NAME = "mixed-load";
    private static final String SERVED = "SERVED ";
    private static final String HAND_OVERS = ", hand-overs from another build: ";

    /** Application names. {@code s3} resembles the marker that some stores write before a shared claim. */
    private static final List<String> APPLICATIONS = List.of("shop", "s3");

    private static final int THREADS = 4;
    private static final int PERMITS = 3;

    /** A turn fails when this many of its grants in a row expire, which an overloaded machine can cause. */
    private static final int MAX_LOST_GRANTS = 5;

    /** Much longer than any wait in a fair queue. */
    private static final Duration WAIT = Duration.ofSeconds(60);

    /** Longer than it takes to notify holders of their grants; otherwise shared holders would never overlap. */
    private static final long MAX_WORK_NANOS = 5_000_000;

    /**
     * The {@code main} method of one process: runs the workload and prints its number of turns.
     *
     * @param backend the backend, which is closed afterwards
     * @param file the occupancy file, shared by all processes
     * @param turns the total number of turns across all processes
     * @throws Exception if the run fails; the test fails when it reads the printed exception
     * @see #served
     */
    @SuppressWarnings("SystemOut") // the test reads the output
    public static void runProcess(LockBackend backend, String file, String turns) throws Exception {
        try (backend) {
            Occupancy occupancy = Occupancy.in(Path.of(file));
            int served = new MixedLoad(backend, occupancy).run(Long.parseLong(turns));
            System.out.println(SERVED + served + HAND_OVERS + occupancy.handOvers());
        }
    }

    /**
     * Returns whether a line of output shows that its process has ended.
     *
     * @param line a line of the process's output
     * @return whether the line is the process's result or an exception
     */
    public static boolean isResult(String line) {
        return line.startsWith(SERVED) || line.startsWith("Exception ");
    }

    /**
     * Adds up the results of all processes.
     *
     * @param results the result line of each process
     * @return the total number of turns
     * @throws NumberFormatException with the exception of a process that failed
     */
    public static int served(List<String> results) {
        return results.stream()
                .mapToInt(line -> Integer.parseInt(line.replace(SERVED, "").replaceFirst(HAND_OVERS + ".*", "")))
                .sum();
    }

    /**
     * Returns how often the process acquired the lock after a process that runs another build of the library.
     *
     * @param result the process's result line
     * @return 0 if all processes run the same build
     */
    public static int handOvers(String result) {
        return Integer.parseInt(result.substring(result.indexOf(HAND_OVERS) + HAND_OVERS.length()));
    }

    /**
     * Runs until all processes together have completed the given number of turns.
     *
     * @param turns the total number of turns across all processes
     * @return the number of turns that this process completed
     * @throws ExecutionException with an {@link AssertionError} if a caller did not get the lock, or overlapped with a
     *     conflicting holder
     * @throws InterruptedException if the caller is interrupted
     */
    public int run(long turns) throws ExecutionException, InterruptedException {
        ExecutorService callers = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<Integer>> served = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                served.add(callers.submit((Callable<Integer>) () -> takeTurns(turns)));
            }
            int all = 0;
            for (Future<Integer> one : served) {
                all += one.get();
            }
            return all;
        } finally {
            callers.shutdownNow();
        }
    }

    private int takeTurns(long turns) throws Exception {
        int served = 0;
        for (long turn = occupancy.takeTurn(); turn < turns; turn = occupancy.takeTurn()) {
            int lost = 0;
            while (!takeTurn(claimFor(turn))) {
                if (++lost == MAX_LOST_GRANTS) {
                    throw new AssertionError("A caller lost " + lost + " grants in a row before it could use them");
                }
            }
            served++;
        }
        return served;
    }

    private static LockClaim claimFor(long turn) {
        return switch ((int) (turn % 4)) {
            case 0 -> claim(LockMode.EXCLUSIVE, 0);
            case 1 -> claim(LockMode.SHARED, PERMITS);
            default -> claim(LockMode.SHARED, 0);
        };
    }

    private static LockClaim claim(LockMode mode, int permits) {
        String application = APPLICATIONS.get(ThreadLocalRandom.current().nextInt(APPLICATIONS.size()));
        return new LockClaim(
                NAME,
                UUID.randomUUID().toString(),
                mode,
                permits,
                WAIT,
                Duration.ZERO,
                Duration.ZERO,
                WAIT,
                1,
                new HolderInfo(application, "", Thread.currentThread().getName()));
    }

    /** Returns {@code false} if the grant expired before it could be used. */
    private boolean takeTurn(LockClaim claim) throws Exception {
        LockGrant grant = backend.acquire(claim)
                .get(2 * WAIT.toSeconds(), TimeUnit.SECONDS)
                .orElseThrow(
                        () -> new AssertionError("A caller did not get the lock within " + Durations.format(WAIT)));
        if (isLost(grant)) {
            backend.release(claim, Duration.ZERO).get(WAIT.toSeconds(), TimeUnit.SECONDS);
            return false;
        }
        occupancy.enter(grant);
        List<LockInfo.Holder> holders =
                backend.inspect(NAME).get(WAIT.toSeconds(), TimeUnit.SECONDS).holders();
        if (holders.stream().noneMatch(holder -> holder.fencingToken() == grant.token())) {
            throw new AssertionError("The store does not show the holder with token " + grant.token() + ": " + holders);
        }
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX_WORK_NANOS));
        occupancy.leave(grant);
        if (!backend.release(claim, Duration.ZERO).get(WAIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("The lock was lost before its release");
        }
        return true;
    }

    /** The initial lease after a wait may be short, and may already have expired on a busy machine. */
    private boolean isLost(LockGrant grant) throws ExecutionException, InterruptedException, TimeoutException {
        return grant.lease().compareTo(WAIT.dividedBy(2)) < 0
                && backend.renew(List.of(grant))
                                .get(WAIT.toSeconds(), TimeUnit.SECONDS)
                                .getFirst()
                        instanceof Renewal.NotHeld;
    }
}
