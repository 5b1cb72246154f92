package io.distributedlock.internal.store;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.store.StoredNote.Versioned;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoredNoteTests {

    @Test
    void aConflictingWriteIsReevaluatedAgainstTheOtherWritersNote() {
        StoredNote ofALaterHolder = StoredNote.NONE.leftBy(8, "later");
        Iterator<StoredNote> reads = List.of(StoredNote.NONE, ofALaterHolder).iterator();

        CompletableFuture<StoredNote> result = StoredNote.change(
                () -> completedFuture(new Versioned<>(reads.next(), 0)),
                note -> note.leftBy(7, "stale"),
                _ -> completedFuture(false));

        assertThat(result).isCompletedWithValue(ofALaterHolder);
    }

    @Test
    void givesUpWhenTheStoreRefusesEveryWrite() {
        CompletableFuture<StoredNote> result = StoredNote.change(
                () -> completedFuture(new Versioned<>(StoredNote.NONE, 0)),
                note -> note.leftBy(7, "text"),
                _ -> completedFuture(false));

        assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("refused 50 writes");
    }
}
