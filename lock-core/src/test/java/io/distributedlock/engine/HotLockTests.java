package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockBackendException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HotLockTests {

    private final WaitingCalls calls = new WaitingCalls(1_000);

    private int admitAll(String name) {
        for (int admitted = 0; ; admitted++) {
            try {
                calls.admit(name, 1);
            } catch (LockBackendException refused) {
                assertThat(refused).hasMessageContaining("lock.limits.max-waiting-calls");
                return admitted;
            }
        }
    }

    @Test
    void hotLocksLeaveRoomForOthers() {
        assertThat(admitAll("hot")).isEqualTo(916);
        assertThat(admitAll("hot too")).isEqualTo(16);

        assertThat(calls.admit("free", 1)).isOne();
        assertThat(calls.count()).isEqualTo(933);
    }

    @Test
    void limitStillHoldsForManyLocks() {
        assertThat(IntStream.range(0, 20).map(i -> admitAll("lock-" + i)).sum()).isEqualTo(1_000);
    }

    @Test
    void callsThatLeaveMakeRoomForTheSameLock() {
        int admitted = admitAll("hot");
        calls.leave("hot", 1);
        assertThat(admitAll("hot")).isOne();

        IntStream.range(0, admitted).forEach(_ -> calls.leave("hot", 1));

        assertThat(admitAll("hot")).isEqualTo(admitted);
    }
}
