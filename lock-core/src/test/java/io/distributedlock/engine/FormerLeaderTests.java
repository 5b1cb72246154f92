package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.election.SimulatedCandidate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leadership ends with its lease, even if no timer or callback has run since. */
class FormerLeaderTests extends EngineFixture implements LeaderElection.Listener {

    enum End {
        PAUSE,
        SUSPENDED_HOST,
        FORCED_RELEASE,
        SHUTDOWN,
        STEP_DOWN,
        LEAVE
    }

    /** Its callbacks run only while time passes. */
    private final LockEngine locks = LockEngine.builder(backend)
            .leaseTime(ofSeconds(15))
            .build(new EngineThreads(time, time, time, () -> {}), time.clock());

    private final SimulatedCandidate candidate = new SimulatedCandidate(locks, "billing", this, time);
    private final List<String> events = new ArrayList<>();

    @Override
    public void granted(String role, Lease leadership) {
        events.add("granted");
    }

    @Override
    public void revoked(String role, Lease leadership) {
        events.add("revoked");
    }

    @BeforeEach
    void lead() {
        candidate.start();
        time.pass(ZERO);
        assertThat(candidate.isLeader()).isTrue();
    }

    @AfterEach
    void leave() {
        candidate.leave();
        time.pass(ofSeconds(1));
        assertThat(locks.held()).isEmpty();
        assertThat(locks.waitingCallCount()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void isNoLeader(End end) {
        endBy(end);

        assertThat(candidate.isLeader()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void runsNoWork(End end) {
        endBy(end);

        assertThat(candidate.runIfLeader(() -> events.add("worked"))).isFalse();

        time.pass(ZERO);
        assertThat(events).startsWith("granted", "revoked").doesNotContain("worked");
    }

    private void endBy(End end) {
        switch (end) {
            case PAUSE -> time.pause(ofSeconds(15));
            case SUSPENDED_HOST -> time.suspendHost(ofSeconds(15));
            case FORCED_RELEASE -> locks.forceRelease("leader:billing");
            case SHUTDOWN -> locks.stopNow();
            case STEP_DOWN -> candidate.stepDown();
            case LEAVE -> candidate.leave();
        }
    }
}
