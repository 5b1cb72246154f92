package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SectionsTests {

    private static final Duration LEASE = Duration.ofNanos(100);
    private static final LockClaim WRITER = LockClaim.exclusive("a", "holder", LEASE, new HolderInfo("a", "i", "t"));

    private final Sections sections = new Sections();

    private void hold(LockClaim claim, long from, long until) {
        sections.add(new LockGrant(claim, 1, 1, from, LEASE), from, until);
    }

    @Test
    void holderThatOutstaysItsLeaseMayOverlap() {
        hold(WRITER, 0, 500);
        hold(WRITER, 100, 110);

        assertThatNoException().isThrownBy(sections::verify);
    }

    @Test
    void slowTurnDoesNotExcuseAnotherOverlap() {
        hold(WRITER, 0, 500);
        hold(WRITER, 600, 620);
        hold(WRITER.shared(0), 610, 630);

        assertThatThrownBy(sections::verify).hasMessageContaining("2 holders with valid leases");
    }

    @Test
    void permitsAreCounted() {
        hold(WRITER.shared(2), 0, 50);
        hold(WRITER.shared(2), 10, 50);
        assertThatNoException().isThrownBy(sections::verify);

        hold(WRITER.shared(2), 20, 50);
        assertThatThrownBy(sections::verify).hasMessageContaining("may have 2");
    }
}
