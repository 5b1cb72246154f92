package io.distributedlock.redis;

import io.distributedlock.redis.LockScripts.NoteWrite;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Writes notes, and remembers the job records among them for a server that has lost its data (ADR 0046). Other notes
 * are not written back, because another instance may have erased them since.
 */
final class JobRecordCopies {

    /** Above this number of records, those whose names come from an expression are forgotten, the oldest first. */
    private static final int CAPACITY = 1024;

    private final LockScripts scripts;

    /** By name, in the order of their last write; guarded by this. */
    private final SequencedMap<String, NoteWrite> copies = new LinkedHashMap<>();

    JobRecordCopies(LockScripts scripts) {
        this.scripts = scripts;
    }

    synchronized void announce(String name, boolean isFixed) {
        if (!copies.containsKey(name) && copies.size() >= CAPACITY) {
            copies.keySet().stream()
                    .filter(old -> !latest(old).isPermanent())
                    .findFirst()
                    .ifPresent(copies::remove);
        }
        copies.putIfAbsent(name, NoteWrite.none(isFixed));
    }

    /** A record is remembered even if its request fails: the run has ended, although the server was down. */
    CompletableFuture<Boolean> write(String name, long token, String text) {
        remember(name, token, text);
        NoteWrite write = new NoteWrite(token, text, latest(name).isPermanent());
        return scripts.leaveNote(name, () -> write).thenApply(stored -> {
            if (stored.token() != token) {
                refused(name, token);
            }
            return stored.token() == token;
        });
    }

    private synchronized void remember(String name, long token, String text) {
        NoteWrite earlier = copies.get(name);
        if (earlier != null && earlier.token() <= token) {
            copies.putLast(name, new NoteWrite(token, text, earlier.isPermanent()));
        }
    }

    private synchronized void refused(String name, long token) {
        copies.computeIfPresent(name, (_, copy) -> copy.token() == token ? NoteWrite.none(copy.isPermanent()) : copy);
    }

    /**
     * A later token in the server prevails. Each text is read when it is sent, so that it cannot replace a newer one.
     */
    void restore() {
        names().forEach(name -> scripts.leaveNote(name, () -> latest(name)));
    }

    private synchronized List<String> names() {
        return List.copyOf(copies.keySet());
    }

    private synchronized NoteWrite latest(String name) {
        return copies.getOrDefault(name, NoteWrite.none(false));
    }
}
