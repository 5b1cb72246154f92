package io.distributedlock.simulation;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockBackend;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads and writes notes, and checks that a stale note is rejected and a confirmed one is not lost. Calls the backend
 * directly, because {@code Lease.leaveNote} blocks.
 */
final class Notes {

    private final History history;

    /** Per lock, the greatest token that read or wrote the note; {@code writers} has the greatest that wrote it. */
    private final Map<String, Long> fences = new HashMap<>();

    private final Map<String, Long> writers = new HashMap<>();

    Notes(History history) {
        this.history = history;
    }

    void read(LockBackend backend, Hold hold) {
        long confirmed = writers.getOrDefault(hold.lock(), 0L);
        backend.note(hold.lock(), hold.token()).thenAccept(note -> {
            long writer = note.map(LockInfo.Note::fencingToken).orElse(0L);
            history.add(hold.lock(), "%s reads the note of token %d", hold, writer);
            if (writer < confirmed) {
                history.violation(
                        hold.lock(), "%s read the note of token %d after that of %d", hold, writer, confirmed);
            }
            fences.merge(hold.lock(), hold.token(), Math::max);
        });
    }

    /** Writes even if the holder has lost its lock, because a holder may be paused after checking its lease. */
    void leave(LockBackend backend, Hold hold) {
        long fence = fences.getOrDefault(hold.lock(), 0L);
        backend.leaveNote(hold.lock(), hold.token(), "by " + hold.token()).thenAccept(accepted -> {
            history.add(hold.lock(), "%s leaves a note: %s", hold, accepted ? "accepted" : "refused");
            if (accepted && hold.token() < fence) {
                history.violation(hold.lock(), "the note of %s was accepted after token %d", hold, fence);
            }
            if (accepted) {
                fences.merge(hold.lock(), hold.token(), Math::max);
                writers.merge(hold.lock(), hold.token(), Math::max);
            }
        });
    }
}
