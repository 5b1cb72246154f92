package io.distributedlock.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Work that starts and stops in the listener has stopped before the next leader starts. */
class HandOverTests {

    private static final String ROLE = "billing";
    private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(10);

    enum Exit {
        CLOSE,
        STEP_DOWN
    }

    private interface Action {
        void run() throws InterruptedException;
    }

    private final InMemoryLockBackend store = new InMemoryLockBackend();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<Instance> instances = new ArrayList<>();
    private final CountDownLatch mayReturn = new CountDownLatch(1);
    private final Instance old = new Instance("old", ROLE);
    private final Instance next = new Instance("next", ROLE);

    private final class Instance implements LeaderElection.Listener {

        private final String name;
        private final LockEngine locks;
        private final LeaderElection election;
        private volatile Action onGranted = () -> {};
        private volatile Action onRevoked = () -> {};

        Instance(String name, String... roles) {
            this.name = name;
            locks = LockEngine.builder(store.anotherClient())
                    .instance(name)
                    .leaseTime(Duration.ofMinutes(1))
                    .shutdownTimeout(Duration.ZERO)
                    .build();
            election = new LeaderElection(locks, List.of(roles), this);
            instances.add(this);
        }

        @Override
        public void granted(String role, Lease leadership) {
            events.add(name + " starts");
            run(onGranted);
        }

        @Override
        public void revoked(String role, Lease leadership) {
            events.add(name + " is stopping");
            run(onRevoked);
            events.add(name + " has stopped");
        }

        private void run(Action action) {
            try {
                action.run();
            } catch (InterruptedException _) {
                events.add(name + " is interrupted");
            }
        }

        void exit(Exit exit) {
            switch (exit) {
                case CLOSE -> election.close();
                case STEP_DOWN -> election.stepDown(ROLE);
            }
        }
    }

    @AfterEach
    void nothingIsLeft() {
        mayReturn.countDown();
        instances.forEach(instance -> instance.election.close());
        until(() -> store.names().isEmpty());
        instances.forEach(instance -> instance.locks.close());
        store.close();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private void startBoth() {
        old.election.start();
        until(() -> events.contains("old starts"));
        next.election.start();
        until(() -> !store.inspect("leader:" + ROLE).join().waiters().isEmpty());
    }

    /** Returns when the call has ended or blocks. */
    private static Thread inBackground(Runnable call) {
        Thread thread = new Thread(call);
        thread.start();
        until(() -> thread.getState() != Thread.State.RUNNABLE && thread.getState() != Thread.State.BLOCKED);
        return thread;
    }

    private void assertThatNextLeadsOnlyAfterTheListener() {
        until(() -> events.contains("old is stopping"));
        assertThat(old.election.isLeader(ROLE)).isFalse();
        assertThat(old.locks.held()).as("while the listener runs").hasSize(1);
        mayReturn.countDown();
        until(() -> events.contains("next starts"));
        assertThat(events).containsExactly("old starts", "old is stopping", "old has stopped", "next starts");
    }

    private static void assertDoesNotWait(Runnable call) {
        long start = System.nanoTime();
        call.run();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(LISTENER_TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource
    void nextLeaderStartsAfterTheRevokedListenerHasReturned(Exit exit) {
        old.onRevoked = mayReturn::await;
        startBoth();

        inBackground(() -> old.exit(exit));

        assertThatNextLeadsOnlyAfterTheListener();
    }

    @Test
    void closeWaitsForAStepDownInProgress() throws InterruptedException {
        old.onRevoked = mayReturn::await;
        startBoth();
        old.election.stepDown(ROLE);

        Thread closing = inBackground(old.election::close);

        assertThat(closing.isAlive()).isTrue();
        assertThatNextLeadsOnlyAfterTheListener();
        closing.join();
        assertThat(old.locks.held()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void grantedListenerMayEndTheLeadership(Exit exit) {
        CountDownLatch bothCompete = new CountDownLatch(1);
        old.onGranted = () -> {
            bothCompete.await();
            old.exit(exit);
        };
        old.onRevoked = mayReturn::await;
        startBoth();

        bothCompete.countDown();

        assertDoesNotWait(this::assertThatNextLeadsOnlyAfterTheListener);
    }

    @Test
    void revokedListenersOfSeveralRolesMayClose() {
        Instance both = new Instance("both", ROLE, "reports");
        both.onRevoked = both.election::close;
        both.election.start();
        until(() -> events.size() == 2);

        assertDoesNotWait(both.election::close);

        assertThat(events).filteredOn("both has stopped"::equals).hasSize(2);
        assertThat(both.locks.held()).isEmpty();
    }

    /** The listener waits for the work to end. */
    @ParameterizedTest
    @EnumSource
    void workMayEndTheLeadership(Exit exit) {
        old.onRevoked = mayReturn::await;
        startBoth();

        assertDoesNotWait(() -> old.election.runIfLeader(ROLE, () -> old.exit(exit)));

        assertThatNextLeadsOnlyAfterTheListener();
    }

    @Test
    void electionMayRestartBeforeItsLockIsReleased() {
        old.onRevoked = mayReturn::await;
        old.election.start();
        until(() -> events.contains("old starts"));

        old.election.runIfLeader(ROLE, old.election::close);
        old.election.start();
        mayReturn.countDown();

        until(() -> events.size() == 4);
        assertThat(events).containsExactly("old starts", "old is stopping", "old has stopped", "old starts");
        assertThat(old.election.isLeader(ROLE)).isTrue();
    }

    @Test
    @Tag("timing")
    void hungListenersDelayCloseByOneTimeoutInTotal() {
        Instance both = new Instance("both", ROLE, "reports");
        both.onRevoked = mayReturn::await;
        both.election.start();
        until(() -> events.size() == 2);
        long start = System.nanoTime();

        both.election.close();

        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isBetween(LISTENER_TIMEOUT, LISTENER_TIMEOUT.plusSeconds(5));
        assertThat(both.locks.held()).as("while the listeners run").hasSize(2);
        mayReturn.countDown();
        until(() -> both.locks.held().isEmpty());
    }

    @Test
    void listenerThatStopsTheApplicationLeavesTheLockFree() {
        CountDownLatch bothCompete = new CountDownLatch(1);
        old.onGranted = () -> {
            bothCompete.await();
            old.election.close();
            old.locks.stop();
        };
        startBoth();

        bothCompete.countDown();

        until(() -> events.contains("next starts"));
    }

    @Test
    void revokedListenerThatStopsTheApplicationLeavesTheLockFree() {
        old.onRevoked = () -> {
            old.election.close();
            old.locks.stop();
        };
        startBoth();

        old.election.stepDown(ROLE);

        until(() -> events.contains("next starts"));
    }

    @Test
    @Tag("timing")
    void revokedListenerThatStopsTheApplicationFreesALaterLeadership() {
        old.onRevoked = () -> {
            until(() -> old.election.isLeader(ROLE));
            old.election.close();
            old.locks.stop();
            events.add("old has stopped");
        };
        old.election.start();
        until(() -> events.contains("old starts"));

        old.locks.forceRelease(old.locks.held().getFirst().name());
        until(() -> events.contains("old has stopped"));
        next.election.start();

        until(() -> events.contains("next starts"));
    }

    @Test
    void hungListenerKeepsTheLockForAMinute() {
        ManualTime time = new ManualTime();
        old.onRevoked = mayReturn::await;
        Candidate candidate =
                new Candidate(old.locks, ROLE, old, Thread.ofPlatform().daemon()::start, time);
        candidate.start();
        until(candidate::isLeader);

        CompletableFuture<?> closed = candidate.leave();

        until(() -> events.contains("old is stopping"));
        time.passTo(Duration.ofSeconds(59));
        assertThat(closed).isDone();
        assertThat(old.locks.held()).hasSize(1);
        time.passTo(Duration.ofSeconds(60));
        assertThat(old.locks.held()).isEmpty();
    }

    private static final class ManualTime implements Delays {

        private final NavigableMap<Duration, CompletableFuture<Boolean>> due = new TreeMap<>();
        private Duration now = Duration.ZERO;

        @Override
        public Future<?> after(Duration delay, Runnable task) {
            CompletableFuture<Boolean> time = due.computeIfAbsent(now.plus(delay), _ -> new CompletableFuture<>());
            return time.thenRun(task);
        }

        void passTo(Duration end) {
            while (!due.headMap(end, true).isEmpty()) {
                now = due.firstKey();
                due.pollFirstEntry().getValue().complete(true);
            }
        }
    }

    @Test
    @Tag("timing")
    void grantedListenerThatLoopsIsInterruptedAndGetsItsEvent() {
        old.onGranted = mayReturn::await;
        startBoth();

        old.election.stepDown(ROLE);

        until(() -> events.contains("next starts"));
        assertThat(events)
                .containsExactly(
                        "old starts", "old is interrupted", "old is stopping", "old has stopped", "next starts");
    }
}
