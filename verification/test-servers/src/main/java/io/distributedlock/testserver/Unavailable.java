package io.distributedlock.testserver;

import io.distributedlock.testreport.Journal;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;

/**
 * Without a server, tests are skipped with a printed reason. In a CI build they fail, unless the server is declared as
 * missing.
 */
final class Unavailable {

    private Unavailable() {}

    static RuntimeException because(String server, List<String> reasons) {
        String without = Objects.requireNonNullElse(System.getenv("LOCK_TEST_WITHOUT"), "");
        boolean named = List.of(without.split(",")).contains(server);
        Journal.append(Journal.Event.MISSING, server, String.join("; ", reasons));
        return because(server, reasons, Boolean.parseBoolean(System.getenv("CI")) && !named);
    }

    @SuppressWarnings("SystemOut") // the reason must be visible with any logging configuration
    static RuntimeException because(String server, List<String> reasons, boolean ci) {
        String message = "No " + server + " to test with: " + String.join("; ", reasons);
        System.out.println(message);
        if (ci) {
            return new IllegalStateException(
                    message + " (CI=true: install it, or add " + server + " to LOCK_TEST_WITHOUT)");
        }
        return Assumptions.abort(message);
    }
}
