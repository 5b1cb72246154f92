package io.distributedlock.testserver.storm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the processes of a storm have recorded, each in its own file. Times are readings of {@link System#nanoTime()},
 * which is the same clock in all processes of a machine.
 *
 * @param errors exceptions that the API does not document
 */
record History(List<Hold> holds, List<NoteAccess> notes, List<String> errors) {

    enum Kind {
        EXCLUSIVE,
        READ,
        PERMIT
    }

    /**
     * The time in which a caller could rely on a lock: until it began to release it, but no longer than
     * {@code Lease.remaining()} had promised. A later line with the same process and id replaces an earlier one.
     */
    record Hold(String process, long id, String lock, Kind kind, long token, long from, long until) {

        Hold withEnd(long end) {
            return new Hold(process, id, lock, kind, token, from, end);
        }

        String line() {
            return "hold " + id + " " + lock + " " + kind + " " + token + " " + from + " " + until;
        }
    }

    /**
     * A holder has read a lock's note, and tried to replace it with its own token.
     *
     * @param read the token in the note; 0 if there was no note
     * @param readAt the time after the read
     * @param written whether the store confirmed the write
     */
    record NoteAccess(String lock, long token, long read, long readAt, boolean written) {

        String line() {
            return "note " + lock + " " + token + " " + read + " " + readAt + " " + written;
        }
    }

    /** Reads the history up to now. The processes may still be writing. */
    static History read(Path directory) throws IOException {
        // A later hold could follow a release that is written after its file was read.
        long now = System.nanoTime();
        Map<String, Hold> holds = new LinkedHashMap<>();
        List<NoteAccess> notes = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (Path file : files(directory)) {
            String process = file.getFileName().toString();
            for (String line : completeLines(file)) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "hold" -> holds.put(process + " " + words[1], hold(process, words));
                    case "note" -> notes.add(note(words));
                    default -> errors.add(process + ": " + line);
                }
            }
        }
        return new History(
                holds.values().stream().filter(hold -> hold.from() < now).toList(), notes, errors);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static List<String> completeLines(Path file) throws IOException {
        String text = Files.readString(file);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    private static Hold hold(String process, String[] words) {
        return new Hold(
                process,
                Long.parseLong(words[1]),
                words[2],
                Kind.valueOf(words[3]),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]),
                Long.parseLong(words[6]));
    }

    private static NoteAccess note(String[] words) {
        return new NoteAccess(
                words[1],
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Boolean.parseBoolean(words[5]));
    }
}
