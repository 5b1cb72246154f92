package io.distributedlock.internal.store;

import io.distributedlock.LockInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The note attached to a lock, which stores keep as one string:
 *
 * <pre>{@code
 * token writer since text
 * }</pre>
 *
 * {@code writer} is the token of the holder that wrote the note. {@code since} is the time of that write, in µs of the
 * store's clock; {@code -} stands for the time at which this string was written. An empty {@code text} means that there
 * is no note.
 *
 * @param token the greatest token of all holders that have read or written the note; holders with smaller tokens cannot
 *     change it
 * @param note the note; {@code null} if there is none
 */
public record StoredNote(long token, LockInfo.@Nullable Note note) {

    /** The minimum time for which a store keeps a note. */
    public static final Duration KEPT = Duration.ofDays(400);

    /**
     * The minimum time for which a store keeps a record without text. A read or an empty note creates such a record,
     * only to reject the notes of earlier holders.
     */
    public static final Duration KEPT_WITHOUT_TEXT = Duration.ofHours(1);

    /** The state before any holder has read or written a note. */
    public static final StoredNote NONE = new StoredNote(0, null);

    private static final String THIS_WRITE = "-";

    /** Sufficient, because a write is refused only if another one succeeded, and a lock has few concurrent writers. */
    private static final int ATTEMPTS = 50;

    /**
     * Parses the result of {@link #text()}.
     *
     * @param text the stored string; empty if the store has none
     * @param written when the string was written; {@code null} if the store does not report that
     * @throws IllegalArgumentException if the text is damaged
     */
    public static StoredNote parse(String text, @Nullable Instant written) {
        if (text.isEmpty()) {
            return NONE;
        }
        String[] field = text.split(" ", 4);
        try {
            Instant since = field[2].equals(THIS_WRITE)
                    ? written
                    : Instant.EPOCH.plus(Long.parseLong(field[2]), ChronoUnit.MICROS);
            LockInfo.Note note =
                    field[3].isEmpty() ? null : new LockInfo.Note(field[3], Long.parseLong(field[1]), since);
            return new StoredNote(Long.parseLong(field[0]), note);
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            // Without a cause, because messages quote the root cause.
            throw new IllegalArgumentException("its note cannot be read. If it was edited, delete it from the store."
                    + " A job has two such records: delete both");
        }
    }

    /** Returns the string to store. */
    public String text() {
        if (note == null) {
            return token + " 0 - ";
        }
        Instant since = note.since();
        String micros = since == null ? THIS_WRITE : Long.toString(ChronoUnit.MICROS.between(Instant.EPOCH, since));
        return token + " " + note.fencingToken() + " " + micros + " " + note.text();
    }

    /** Returns the state after a read by the holder with this token; 0 leaves it unchanged. */
    public StoredNote readBy(long reader) {
        return reader > token ? new StoredNote(reader, note) : this;
    }

    /**
     * Returns the state after a write by the holder with this token; unchanged if a later holder has read or written
     * the note.
     */
    public StoredNote leftBy(long writer, String text) {
        if (writer < token) {
            return this;
        }
        return new StoredNote(writer, text.isEmpty() ? null : new LockInfo.Note(text, writer, null));
    }

    /**
     * A stored note with its version, for compare-and-set.
     *
     * @param version the version that a write expects to replace
     */
    public record Versioned<V>(StoredNote note, V version) {}

    /**
     * Changes a note by compare-and-set, and retries after a conflict.
     *
     * @param read reads the note and its version
     * @param change applies {@link #readBy} or {@link #leftBy}
     * @param write writes the note if the store still has this version; {@code false} otherwise
     * @return the resulting note; fails after 50 refused writes
     */
    public static <V> CompletableFuture<StoredNote> change(
            Supplier<CompletableFuture<Versioned<V>>> read,
            UnaryOperator<StoredNote> change,
            Function<Versioned<V>, CompletableFuture<Boolean>> write) {
        return change(read, change, write, ATTEMPTS);
    }

    private static <V> CompletableFuture<StoredNote> change(
            Supplier<CompletableFuture<Versioned<V>>> read,
            UnaryOperator<StoredNote> change,
            Function<Versioned<V>, CompletableFuture<Boolean>> write,
            int attemptsLeft) {
        if (attemptsLeft == 0) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the store refused " + ATTEMPTS + " writes of the note in a row."
                            + " Check whether something else writes or deletes the data of locks"));
        }
        return read.get().thenCompose(before -> {
            StoredNote after = change.apply(before.note);
            if (after.equals(before.note)) {
                return CompletableFuture.completedFuture(after);
            }
            return write.apply(new Versioned<>(after, before.version))
                    .thenCompose(written -> written
                            ? CompletableFuture.completedFuture(after)
                            : change(read, change, write, attemptsLeft - 1));
        });
    }
}
