package io.distributedlock.faults;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.redis.RedisLockBackend;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * One instance of {@link RedisStormTests}. Its threads acquire random locks until a line arrives on standard input.
 * Writes one line per hold to a file: name, token, start and end. The times come from the monotonic clock, which all
 * processes share.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class StormProcess {

    static final Duration LEASE = Duration.ofSeconds(4);
    private static final int THREADS = 8;
    private static final int NAMES = 200;
    private static final long POLL_NANOS = 50_000_000;

    private static volatile boolean stopped;

    private StormProcess() {}

    public static void main(String[] arguments) throws Exception {
        RedisLockBackend backend = RedisLockBackend.builder(RedisURI.create(arguments[0]))
                .namespace("storm")
                .build();
        try (PrintWriter holds = new PrintWriter(Files.newBufferedWriter(Path.of(arguments[1])), true);
                LockEngine locks = LockEngine.builder(backend)
                        .leaseTime(LEASE)
                        .waitTime(Duration.ofSeconds(2))
                        .build()) {
            List<Thread> workers = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                boolean outlastsLeases = i == 0;
                Thread worker = new Thread(() -> work(locks, holds, outlastsLeases));
                worker.start();
                workers.add(worker);
            }
            System.out.println("READY");
            awaitTheEnd();
            stopped = true;
            for (Thread worker : workers) {
                worker.join();
            }
        }
        backend.close();
        System.out.println("DONE");
    }

    private static void awaitTheEnd() throws IOException {
        while (System.in.read() != '\n') {
            // Reads up to the end of the line.
        }
    }

    /**
     * @param outlastsLeases whether each hold needs renewals. Such holds use separate names to avoid delaying short
     *     ones
     */
    private static void work(LockEngine locks, PrintWriter holds, boolean outlastsLeases) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        while (!stopped) {
            // Half of the short calls contend for a few names.
            String name = outlastsLeases
                    ? "long-" + random.nextInt(2)
                    : "name-" + random.nextInt(random.nextBoolean() ? NAMES : 5);
            long work = outlastsLeases ? LEASE.plusSeconds(1).toNanos() : random.nextLong(5_000_000);
            try (Lease lease = locks.acquire(LockRequest.of(name))) {
                long from = System.nanoTime();
                long to = hold(lease, from, work);
                if (to != from) {
                    holds.println(name + " " + lease.fencingToken() + " " + from + " " + to);
                }
            } catch (LockException refused) {
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /** Returns the time at which the work ended. For a lost lease, that is no later than its last reported deadline. */
    private static long hold(Lease lease, long from, long work) {
        long deadline = from;
        while (true) {
            long now = System.nanoTime();
            long remaining = lease.remaining().toNanos();
            if (remaining == 0) {
                return now - deadline < 0 ? now : deadline;
            }
            if (now - from >= work || stopped) {
                return now;
            }
            deadline = now + remaining;
            LockSupport.parkNanos(Math.min(from + work - now, POLL_NANOS));
        }
    }
}
