package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockInfo;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.engine.LockEngine;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class LeaderClauses extends ManagerClauses {

    private final List<Long> tokens = new CopyOnWriteArrayList<>();
    private LockEngine shortLived;
    private LeaderElection first;
    private LeaderElection second;

    LeaderClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @BeforeEach
    void makeCandidates() {
        shortLived = both.withShortLeases();
        first = candidate(shortLived);
        second = candidate(two);
    }

    private LeaderElection candidate(LockEngine instance) {
        return new LeaderElection(instance, List.of(name), new LeaderElection.Listener() {
            @Override
            public void granted(String role, Lease leadership) {
                tokens.add(leadership.fencingToken());
            }
        });
    }

    @AfterEach
    void leave() {
        first.close();
        second.close();
        shortLived.close();
    }

    private LockInfo stored() {
        return one.inspect("leader:" + name);
    }

    @Test
    @DisplayName("is exactly one of them, until it steps down and another takes over")
    void stepsDown() {
        first.close();
        first = candidate(one); // a short lease could expire before it steps down
        first.start();
        both.eventually(() -> assertThat(first.isLeader(name)).isTrue());
        second.start();
        if (both.fixture.hasFairQueue()) {
            both.eventually(() -> assertThat(stored().waiters()).hasSize(1));
        }
        assertThat(second.isLeader(name)).isFalse();

        first.stepDown(name);

        assertThat(first.isLeader(name)).isFalse();
        if (both.fixture.hasFairQueue()) {
            both.eventually(() -> assertThat(second.isLeader(name)).isTrue());
        }
        both.eventually(() -> assertThat(tokens).hasSizeGreaterThanOrEqualTo(2).isSorted());
    }

    @Test
    @DisplayName("is replaced when the store has lost its lock")
    void isReplacedAfterALoss() throws Exception {
        first.start();
        both.eventually(() -> assertThat(first.isLeader(name)).isTrue());
        both.eventually(() -> assertThat(tokens).isNotEmpty()); // the listener runs on another thread
        second.start();

        both.fixture.expire("leader:" + name);

        both.eventually(() -> assertThat(tokens).hasSizeGreaterThanOrEqualTo(2).isSorted());
    }
}
