package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockInfo;
import io.distributedlock.LockLostException;
import org.junit.jupiter.api.Test;

/** The backend of {@code engine} does not support notes, like a backend written before notes existed. */
class NoteTests extends EngineFixture {

    @Test
    void nextHolderReadsTheNote() {
        try (Lease lease = other.acquire(order)) {
            assertThat(lease.note()).isEmpty();
            lease.leaveNote("page 7");
        }
        try (Lease lease = other.acquire(order)) {
            assertThat(lease.note()).contains("page 7");
        }
    }

    @Test
    void inspectionShowsTheNoteOfAFreeLock() {
        long token;
        try (Lease lease = other.acquire(order)) {
            token = lease.fencingToken();
            lease.leaveNote("page 7");
        }

        LockInfo.Note note = other.inspect("order:42").note();

        assertThat(note).isNotNull();
        assertThat(note.text()).isEqualTo("page 7");
        assertThat(note.fencingToken()).isEqualTo(token);
        assertThat(note.since()).isNotNull();
    }

    @Test
    void holderLearnsFromItsNoteThatItLostTheLock() {
        try (Lease lease = other.acquire(order)) {
            lease.leaveNote("page 7");
            store.note("order:42", lease.fencingToken() + 1).join();

            assertThatThrownBy(() -> lease.leaveNote("page 8"))
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("order:42");
            assertThat(lease.isHeld()).isFalse();
        }
        assertThat(other.inspect("order:42").note().text()).isEqualTo("page 7");
    }

    @Test
    void noteNeedsAHeldLease() {
        Lease lease = other.acquire(order);
        lease.close();

        assertThatThrownBy(() -> lease.leaveNote("page 7")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(lease::note).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void holdersThatShareALockOnlyRead() {
        try (Lease lease = other.acquire(order)) {
            lease.leaveNote("page 7");
        }
        try (Lease lease = other.acquire(order.shared())) {
            assertThat(lease.note()).contains("page 7");
            assertThatThrownBy(() -> lease.leaveNote("page 8"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("acquire the lock exclusively");
        }
    }

    @Test
    void oversizedOrMalformedNoteIsRefused() {
        try (Lease lease = other.acquire(order)) {
            assertThatThrownBy(() -> lease.leaveNote("é".repeat(500) + "."))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("order:42", "1000 bytes", "has 1001");
            assertThatThrownBy(() -> lease.leaveNote("\ud83d"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("surrogate");
            lease.leaveNote("é".repeat(500));
        }
    }

    @Test
    void storeWithoutNotesSaysSo() {
        try (Lease lease = engine.acquire(order)) {
            assertThatThrownBy(lease::note)
                    .isInstanceOf(UnsupportedOperationException.class)
                    .hasMessageContaining("Test store at nowhere:1");
            assertThatThrownBy(() -> lease.leaveNote("page 7")).isInstanceOf(UnsupportedOperationException.class);
            assertThat(engine.inspect("order:42").note()).isNull();
        }
    }
}
