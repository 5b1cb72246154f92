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
 * One instance of {@link RedisStormTests}: its threads take random locks until a line arrives on the standard input. It writes
 * a line for each hold into a file: name, token, start and end by the monotonic clock, which all processes share.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class StormProcess {

    static final Duration LEASE = Duration.ofSeconds(4);
    private static final int THREADS = 8;
    private static final int NAMES = 200;

    private static volatile boolean over;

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
                Thread worker = new Thread(() -> work(locks, holds));
                worker.start();
                workers.add(worker);
            }
            System.out.println("READY");
            awaitTheEnd();
            over = true;
            for (Thread worker : workers) {
                worker.join();
            }
        }
        backend.close();
        System.out.println("DONE");
    }

    private static void awaitTheEnd() throws IOException {
        while (System.in.read() != '\n') {
            // not a whole line yet
        }
    }

    private static void work(LockEngine locks, PrintWriter holds) {
        while (!over) {
            // Half of the calls meet at a few names.
            int range = ThreadLocalRandom.current().nextBoolean() ? NAMES : 5;
            String name = "name-" + ThreadLocalRandom.current().nextInt(range);
            try (Lease lease = locks.acquire(LockRequest.of(name))) {
                long from = System.nanoTime();
                if (!lease.isHeld()) {
                    continue;
                }
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(5_000_000));
                long to = System.nanoTime();
                holds.println(name + " " + lease.fencingToken() + " " + from + " " + (lease.isHeld() ? to : from));
            } catch (LockException refused) {
                LockSupport.parkNanos(1_000_000);
            }
        }
    }
}
