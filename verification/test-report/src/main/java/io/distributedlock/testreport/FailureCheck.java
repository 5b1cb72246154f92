package io.distributedlock.testreport;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Fails a build with retries if a failure was not followed by a permitted retry that passed. Surefire's verdict is not
 * enough: it counts a class whose {@code @AfterAll} always fails as flaky if one of its tests passed.
 */
public final class FailureCheck {

    private FailureCheck() {}

    /**
     * Checks one module after its tests.
     *
     * @param arguments the root of the project, and the module's artifact id
     * @throws IOException if the journal cannot be read
     */
    public static void main(String[] arguments) throws IOException {
        List<String> failures = unrecovered(Journal.read(Path.of(arguments[0]))).stream()
                .filter(entry -> entry.module().equals(arguments[1]))
                .map(entry -> entry.subject() + ": " + entry.detail())
                .toList();
        if (!failures.isEmpty()) {
            throw new IllegalStateException("Tests failed, and no permitted retry passed: " + failures);
        }
    }

    /** Returns the first failure of each test or class that has not recovered. */
    static List<Entry> unrecovered(List<Entry> journal) {
        Map<List<String>, Entry> failures = new LinkedHashMap<>();
        for (Entry entry : journal) {
            List<String> test = List.of(entry.module(), entry.subject());
            if (entry.event() == Event.FAILED) {
                failures.putIfAbsent(test, entry);
            } else if (entry.event() == Event.RECOVERED) {
                failures.remove(test);
            }
        }
        return List.copyOf(failures.values());
    }
}
