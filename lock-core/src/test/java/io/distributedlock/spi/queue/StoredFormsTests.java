package io.distributedlock.spi.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.internal.store.StoredNote;
import io.distributedlock.simulation.Texts;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Notes and queues are read as they were written. A damaged one is still readable, or gives our own error. */
class StoredFormsTests {

    private static final int CASES = 2_000;

    private final Texts texts = new Texts(1);

    @Test
    void notes() {
        assertNotes(StoredNote::text, text -> StoredNote.parse(text, null));
    }

    @Test
    void notesInTheRecordOfAQueue() {
        assertNotes(QueueNotes::textOf, text -> QueueNotes.noteIn(new Stored(1, text, 1, 1)));
    }

    private void assertNotes(Function<StoredNote, String> write, Function<String, StoredNote> read) {
        Stream<Throwable> errors = IntStream.range(0, CASES).mapToObj(i -> {
            Instant since = Instant.EPOCH.plus(texts.number(), ChronoUnit.MICROS);
            StoredNote note = new StoredNote(
                    texts.number(), i % 10 == 0 ? null : new LockInfo.Note(texts.next(), texts.number(), since));
            String text = write.apply(note);

            assertThat(read.apply(text)).isEqualTo(note);
            return catchThrowable(() -> read.apply(texts.damage(text)));
        });

        assertThat(errors.filter(Objects::nonNull))
                .isNotEmpty()
                .allSatisfy(error -> assertThat(error).hasMessageContaining("delete it from the store"));
    }

    /** {@link QueueChange} reports an {@code IllegalArgumentException} of the parser as an unreadable record. */
    @Test
    void queues() {
        Stream<Throwable> errors = IntStream.range(0, CASES).mapToObj(i -> {
            LockClaim holder = i % 2 == 0 ? claim("a") : claim("a").shared(i % 5);
            LockClaim waiter = claim("b");
            StoredText store = new StoredText();
            store.ask(holder);
            store.ask(waiter);

            LockInfo lock = store.read().describe("lock", store.now());
            assertThat(lock.holders())
                    .extracting(LockInfo.Holder::holder, LockInfo.Holder::mode, LockInfo.Holder::info)
                    .containsExactly(tuple(holder.holder(), holder.mode(), holder.info()));
            assertThat(lock.waiters())
                    .extracting(LockInfo.Waiter::holder, LockInfo.Waiter::info)
                    .containsExactly(tuple(waiter.holder(), waiter.info()));
            String resolved = store.read().text();
            assertThat(LockQueue.read(resolved, 0).text()).isEqualTo(resolved);

            store.text = texts.damage(store.text);
            Throwable error = catchThrowable(store::read);
            if (error == null) {
                assertThat(store.read().describe("lock", store.now()).name()).isEqualTo("lock");
            }
            return error;
        });

        assertThat(errors.filter(Objects::nonNull)).isNotEmpty().hasOnlyElementsOfType(IllegalArgumentException.class);
    }

    private LockClaim claim(String holder) {
        HolderInfo info =
                new HolderInfo(texts.next(), texts.next(), texts.next(), Map.of(texts.next(), texts.next()), null);
        return LockClaim.exclusive("lock", holder + texts.next(), StoredText.LEASE, info)
                .withWaitTime(Duration.ofMinutes(1));
    }
}
