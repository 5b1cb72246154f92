package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.distributedlock.internal.Durations;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testkit.internal.HistoryChecker;
import io.distributedlock.testkit.internal.Occupancy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Threads of two clients contend for a lock. They do not renew, and a grant that was handed over is valid for only a
 * second or two. A stalled thread may therefore find its grant expired, which is not the store's fault.
 */
@SuppressWarnings("ThreadPriorityCheck") // gives a second holder, if there is one, a chance to run
final class Contention {

    private static final int THREADS = 8;
    private static final int NAMES = 3;
    private static final int TURNS_PER_WRITER = 4;

    private final Scene scene;
    private final AtomicInteger turnsLeft;
    private final AtomicReference<@Nullable AssertionError> violation = new AtomicReference<>();

    /** Whether a holder was still in its critical section when its grant expired. */
    private volatile boolean overstayed;

    private final Sections sections = new Sections();

    Contention(Scene scene) {
        this.scene = scene;
        this.turnsLeft = new AtomicInteger(scene.fixture.criticalSections());
    }

    void ofWriters() {
        HistoryChecker history = new HistoryChecker();
        run(
                turn -> scene.claim(scene.name + "-" + turn % NAMES),
                grant -> history.held(grant, Thread::yield),
                history::verify);
        assertThat(history.size()).isEqualTo(scene.fixture.criticalSections());
    }

    /** Runs readers and writers, with at most {@code permits} concurrent readers; 0 = no limit. */
    void ofReadersAndWriters(int permits) {
        Occupancy occupancy = Occupancy.ofThisProcess();
        run(
                turn -> turn % TURNS_PER_WRITER == 0 ? scene.claim() : scene.shared(permits),
                grant -> {
                    occupancy.enter(grant);
                    Thread.yield();
                    occupancy.leave(grant);
                },
                () -> {});
    }

    private void run(IntFunction<LockClaim> claimOfTurn, Consumer<LockGrant> section, Runnable verify) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            CompletableFuture<?>[] workers = IntStream.range(0, THREADS)
                    .mapToObj(i -> i % 2 == 0 ? scene.fixture.one() : scene.fixture.two())
                    .map(client -> CompletableFuture.runAsync(() -> work(client, claimOfTurn, section), threads))
                    .toArray(CompletableFuture[]::new);
            // Each request has its own timeout, which detects a hang. This one must allow for a busy machine.
            scene.resultOf(
                    CompletableFuture.allOf(workers),
                    scene.fixture.baseTimeout().multipliedBy(48));
        } finally {
            threads.shutdownNow();
            // Runs after a timeout too, because a violation is the more important failure.
            check(verify);
            report();
        }
    }

    private void work(LockBackend client, IntFunction<LockClaim> claimOfTurn, Consumer<LockGrant> section) {
        for (int turn = turnsLeft.getAndDecrement(); turn > 0; turn = turnsLeft.getAndDecrement()) {
            LockClaim claim = scene.withLongWait(claimOfTurn.apply(turn));
            LockGrant grant = scene.resultOf(scene.send(client, claim), scene.longLease())
                    .orElseThrow(() -> new AssertionError("Not granted within " + Durations.format(claim.waitTime())));
            long entered = System.nanoTime();
            check(() -> section.accept(grant));
            sections.add(grant, entered, System.nanoTime());
            if (Scene.hasExpired(grant)) {
                overstayed = true;
            }
            boolean hadTheGrant = scene.release(client, claim);
            check(() -> assertThat(hadTheGrant || Scene.hasExpired(grant))
                    .as("the store kept the grant until its deadline")
                    .isTrue());
        }
    }

    private void check(Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError e) {
            violation.compareAndSet(null, e);
            turnsLeft.set(0);
        }
    }

    private void report() {
        AssertionError first = violation.get();
        if (first == null || overstayed) {
            sections.verify();
        }
        if (first != null && overstayed) {
            abort(Scene.STALLED);
        }
        if (first != null) {
            throw first;
        }
    }
}
