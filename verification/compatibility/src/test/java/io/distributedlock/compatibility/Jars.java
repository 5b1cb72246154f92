package io.distributedlock.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The jars of both versions. */
final class Jars {

    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    private Jars() {}

    /** Returns the published jars of the released version. */
    static List<Path> released() throws IOException {
        String folder = System.getProperty("lock.released");
        if (folder == null) {
            throw new IllegalStateException(
                    "Name the folder with the released version's jars: -Dlock.released=\"$(.ci/released-jars)\"");
        }
        try (Stream<Path> files = Files.list(Path.of(folder))) {
            return files.filter(Jars::isPublished).toList();
        }
    }

    /** Returns the jars that this build will publish. */
    static List<Path> built() {
        return Stream.of(CLASS_PATH.split(File.pathSeparator))
                .map(Path::of)
                .filter(jar -> isOurs(jar) && isPublished(jar))
                .toList();
    }

    private static boolean isPublished(Path jar) {
        return !jar.getFileName().toString().startsWith("lock-test-");
    }

    private static boolean isOurs(Path jar) {
        return jar.toString().matches(".*[/\\\\]target[/\\\\]lock-[^/\\\\]*\\.jar");
    }
}
