package io.distributedlock.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.memory.InMemoryLockBackend;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class InMemoryNoteTests {

    /** A record counts as deleted once it no longer rejects an earlier token. */
    @Test
    void onlyRecordsWithoutTextAreDeletedAfterAnHour() {
        VirtualTime time = new VirtualTime();
        try (InMemoryLockBackend backend = new InMemoryLockBackend(time, time::nanoTime)) {
            backend.leaveNote("left", 2, "page 7").join();
            backend.note("read", 2).join();
            backend.leaveNote("deleted", 2, "page 7").join();
            backend.leaveNote("deleted", 2, "").join();
            time.advance(Duration.ofMinutes(59));
            backend.note("recent", 2).join();
            assertThat(backend.leaveNote("read", 1, "old").join()).isFalse();

            time.advance(Duration.ofMinutes(1));
            backend.note("another", 2).join();

            assertThat(backend.leaveNote("read", 1, "old").join()).isTrue();
            assertThat(backend.leaveNote("deleted", 1, "old").join()).isTrue();
            assertThat(backend.leaveNote("left", 1, "old").join()).isFalse();
            assertThat(backend.leaveNote("recent", 1, "old").join()).isFalse();
        }
    }
}
