package io.distributedlock.spi.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.store.StoredNote;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Earlier versions wrote the numbers of a note's record in the digits of their locale. */
class QueueNotesTests {

    private static Stored writtenInArabic(String encodedNote) {
        String record = String.format(
                Locale.forLanguageTag("ar-EG"),
                "%1$d\n- x 1 %1$d +%2$d %2$d 0 - %3$s",
                7,
                StoredNote.KEPT.toMillis(),
                encodedNote);
        assertThat(record).startsWith("٧");
        return new Stored(1, record, 0, StoredNote.KEPT_WITHOUT_TEXT.toNanos() / 1000);
    }

    @Test
    void noteIsReadAndKept() {
        Stored record = writtenInArabic("7+7+5+page+7");

        assertThat(QueueNotes.noteIn(record).note().text()).isEqualTo("page 7");
        assertThat(record.isFree()).isFalse();
    }

    @Test
    void recordWithoutTextExpires() {
        assertThat(QueueNotes.isExpired(writtenInArabic("7+0+-+"))).isTrue();
    }
}
