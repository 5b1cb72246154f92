package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.child.Child;
import io.distributedlock.benchmarks.measure.Slice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Child JVMs that all have the same clients open, and a directory for the files that they share. */
final class Children implements AutoCloseable {

    private final List<Child> all = new ArrayList<>();
    private final Path directory;
    private final Map<String, Path> guards = new HashMap<>();
    private int files;

    Children(Bench bench, int count, List<Adapter> adapters) throws Exception {
        directory = Files.createTempDirectory("bench-children-");
        Map<String, String> addresses = new HashMap<>();
        for (Adapter adapter : adapters) {
            addresses.put(adapter.name(), bench.servers().address(adapter.store()));
        }
        for (int i = 0; i < count; i++) {
            all.add(new Child(addresses));
        }
        try {
            for (Child child : all) {
                child.awaitReply();
            }
        } catch (IOException | RuntimeException e) {
            close(); // the caller gets no instance to close
            throw e;
        }
    }

    /** Sends a command to one child and returns its reply. */
    String request(int child, String line) throws IOException {
        return all.get(child).request(line);
    }

    /**
     * Sends each child its command, to run concurrently. Reads all replies even if one fails, so that the next command
     * does not get a stale reply.
     */
    List<String> request(List<String> lines) throws IOException {
        for (int i = 0; i < lines.size(); i++) {
            all.get(i).submit(lines.get(i));
        }
        List<String> replies = new ArrayList<>();
        IOException failure = null;
        for (int i = 0; i < lines.size(); i++) {
            try {
                replies.add(all.get(i).awaitReply());
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return replies;
    }

    /** Runs a slice in which all children contend for one lock. */
    Slice contend(String adapter, String lock, int threadsEach, double seconds) throws IOException {
        Path guard = guardOf(lock);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            lines.add(String.join(
                    " ",
                    "slice",
                    adapter,
                    lock,
                    Integer.toString(threadsEach),
                    Double.toString(seconds),
                    guard.toString(),
                    Integer.toString(1 + i * threadsEach)));
        }
        return Slice.together(request(lines).stream().map(Slice::fromLine).toList());
    }

    /** Runs a slice on one lock in the first child only. */
    Slice alone(String adapter, String lock, int threads, double seconds) throws IOException {
        return Slice.fromLine(
                request(0, String.join(" ", "alone", adapter, lock, Integer.toString(threads), "" + seconds)));
    }

    /** Returns a lock's guard file. All turns share it, so tokens must keep increasing across turns. */
    Path guardOf(String lock) {
        return guards.computeIfAbsent(lock, _ -> newFile());
    }

    /** Returns an unused path. The file is deleted on close. */
    Path newFile() {
        files++;
        return directory.resolve("shared-" + files);
    }

    @Override
    public void close() throws IOException {
        all.forEach(Child::close);
        try (Stream<Path> left = Files.list(directory)) {
            for (Path file : left.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
