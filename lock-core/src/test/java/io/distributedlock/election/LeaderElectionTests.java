package io.distributedlock.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Several instances on one in-memory store, in real time. */
class LeaderElectionTests {

    private static final String ROLE = "billing";

    private final InMemoryLockBackend store = new InMemoryLockBackend();
    private final List<Instance> instances = new ArrayList<>();

    /** One instance, and the events that its listener received. */
    private static final class Instance implements LeaderElection.Listener {

        private final LockEngine locks;
        private final LeaderElection election;
        private final List<String> events = new CopyOnWriteArrayList<>();

        Instance(InMemoryLockBackend store, Duration leaseTime) {
            locks = LockEngine.builder(store.anotherClient())
                    .leaseTime(leaseTime)
                    .shutdownTimeout(Duration.ZERO)
                    .build();
            election = new LeaderElection(locks, List.of(ROLE), this);
        }

        @Override
        public void granted(String role, Lease leadership) {
            events.add("granted");
            throw new IllegalStateException("This listener fails, and the leadership goes on");
        }

        @Override
        public void revoked(String role, Lease leadership) {
            events.add("revoked");
        }

        boolean leads() {
            return election.isLeader(ROLE);
        }

        void close() {
            election.close();
            locks.close();
        }
    }

    private Instance candidate() {
        Instance instance = new Instance(store, Duration.ofMinutes(1));
        instances.add(instance);
        int before = claimCount();
        instance.election.start();
        await().until(() -> claimCount() > before);
        return instance;
    }

    /** Counts the leader and all waiting candidates. */
    private int claimCount() {
        var lock = store.inspect("leader:" + ROLE).join();
        return lock.holders().size() + lock.waiters().size();
    }

    @AfterEach
    void nothingIsLeft() {
        instances.forEach(Instance::close);
        await().until(() -> store.names().isEmpty());
        store.close();
    }

    @Test
    @Tag("timing")
    void leadershipPassesInTheOrderOfCandidacy() {
        Instance first = candidate();
        Instance second = candidate();
        Instance third = candidate();
        await().until(first::leads);
        assertThat(second.leads() || third.leads()).isFalse();

        first.election.stepDown(ROLE);
        await().until(second::leads);
        second.election.stepDown(ROLE);
        await().until(third::leads);
        third.election.stepDown(ROLE);
        await().until(first::leads);

        assertThat(first.events).containsExactly("granted", "revoked", "granted");
        assertThat(second.events).containsExactly("granted", "revoked");
    }

    @Test
    void instanceThatIsAloneLeadsAgainAfterItSteppedDown() {
        Instance alone = candidate();
        await().until(alone::leads);

        alone.election.stepDown(ROLE);

        await().until(() -> alone.events.size() == 3);
        assertThat(alone.leads()).isTrue();
    }

    @Test
    void candidateThatLeavesTheQueueMakesNoLeader() {
        Instance first = candidate();
        Instance second = candidate();
        Instance third = candidate();

        second.election.close();

        assertThat(second.events).isEmpty();
        assertThat(third.events).isEmpty();
        assertThat(first.leads()).isTrue();
        first.election.close();
        await().until(third::leads);
        assertThat(first.events).containsExactly("granted", "revoked");
        assertThat(second.events).isEmpty();
    }

    @Test
    void leaderThatLostItsLockIsNotifiedAndCompetesAgain() {
        Instance shortLived = new Instance(store, Duration.ofMillis(500));
        instances.add(shortLived);
        shortLived.election.start();
        await().until(shortLived::leads);

        store.forceRelease("leader:" + ROLE).join();

        // A stall may make the short lease expire again, which adds more events.
        await().until(() -> shortLived.events.size() >= 3 && shortLived.leads());
        assertThat(shortLived.events).startsWith("granted", "revoked", "granted");
    }

    @Test
    void electionCanBeStartedAgain() {
        Instance instance = candidate();
        await().until(instance::leads);
        instance.election.close();
        assertThat(instance.leads()).isFalse();
        instance.election.close();

        instance.election.start();
        instance.election.start();

        await().until(instance::leads);
        assertThat(claimCount()).isEqualTo(1);
    }

    @Test
    void workRunsInTheLeadership() throws Exception {
        Instance leader = candidate();
        Instance other = candidate();
        await().until(leader::leads);
        List<Long> tokens = new ArrayList<>();

        assertThat(other.election.runIfLeader(ROLE, () -> tokens.add(0L))).isFalse();
        assertThat(leader.election.runIfLeader(ROLE, () -> tokens.add(token(leader.locks))))
                .isTrue();

        assertThat(tokens)
                .containsExactly(
                        store.inspect("leader:" + ROLE).join().holders().get(0).fencingToken());
        assertThat(leader.locks.current("leader:" + ROLE)).isEmpty();
    }

    private static long token(LockManager locks) {
        try (Lease reentered = locks.acquire(LockRequest.of("leader:" + ROLE))) {
            return reentered.fencingToken();
        }
    }

    @Test
    @Tag("timing")
    void successorWaitsForWorkThatStillRuns() throws Exception {
        Instance leader = candidate();
        Instance next = candidate();
        await().until(leader::leads);

        boolean ran = leader.election.runIfLeader(ROLE, () -> {
            leader.election.stepDown(ROLE);
            assertThat(leader.leads()).isFalse();
            long end = System.nanoTime() + Duration.ofMillis(200).toNanos();
            await().until(() -> {
                assertThat(next.leads()).isFalse();
                return System.nanoTime() - end >= 0;
            });
        });

        assertThat(ran).isTrue();
        await().until(next::leads);
    }

    @Test
    @Tag("timing")
    void workUnderALostLeadershipSaysSo() {
        Instance leader = new Instance(store, Duration.ofSeconds(9));
        instances.add(leader);
        leader.election.start();
        await().until(leader::leads);

        assertThatThrownBy(() -> leader.election.runIfLeader(ROLE, () -> {
                    store.forceRelease("leader:" + ROLE).join();
                    await().until(() -> leader.events.contains("revoked"));
                }))
                .isInstanceOf(LockLostException.class);
    }

    @Test
    void unknownRoleNamesThePropertyToSet() {
        Instance instance = candidate();

        assertThatThrownBy(() -> instance.election.isLeader("reports"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'reports'")
                .hasMessageContaining("[billing]")
                .hasMessageContaining("lock.election.roles");
        assertThatThrownBy(() -> new LeaderElection(instance.locks, List.of(), instance))
                .hasMessageContaining("role");
        assertThatThrownBy(() -> new LeaderElection(instance.locks, List.of("a\nb"), instance))
                .hasMessageContaining("control characters");
    }
}
