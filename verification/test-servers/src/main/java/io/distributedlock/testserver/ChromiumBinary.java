package io.distributedlock.testserver;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The browser for end-to-end tests. */
public final class ChromiumBinary {

    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    private ChromiumBinary() {}

    /**
     * Returns the first Chromium on the PATH. Without one, the test is skipped with a printed reason, and fails with
     * {@code CI=true}.
     */
    public static Path onPath() {
        return NAMES.stream()
                .flatMap(name -> Programs.directories().map(directory -> directory.resolve(name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> Unavailable.because("Chromium", List.of("none of " + NAMES + " is on the PATH")));
    }
}
