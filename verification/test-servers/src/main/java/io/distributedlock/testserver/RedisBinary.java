package io.distributedlock.testserver;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import redis.embedded.core.ExecutableProvider;

/**
 * A {@code redis-server} to execute.
 *
 * @param file the executable
 * @param from where it was found, for messages
 */
record RedisBinary(Path file, String from) {

    private static final Pattern VERSION = Pattern.compile("(\\w+ server v=\\S+)");

    static Optional<RedisBinary> onPath(List<String> reasons) {
        Optional<RedisBinary> found = Programs.directories()
                .map(directory -> directory.resolve("redis-server"))
                .filter(Files::isExecutable)
                .findFirst()
                .map(file -> new RedisBinary(file, "on PATH"));
        if (found.isEmpty()) {
            reasons.add("no redis-server on PATH");
        }
        return found;
    }

    static Optional<RedisBinary> embedded(List<String> reasons) {
        try {
            File file = ExecutableProvider.newJarResourceProvider().get();
            RedisBinary binary = new RedisBinary(file.toPath(), "embedded");
            // The binary for Windows is Redis 5, and the others need OpenSSL 3.
            String version = ServerProcess.whenExecutable("the embedded Redis", binary::version);
            if (version.startsWith("Redis server v=6.2")) {
                return Optional.of(binary);
            }
            // Without the temporary path, so that the summary lists equal reasons once.
            reasons.add("the embedded Redis is too old, or does not run here: "
                    + version.replace(file.getPath(), "redis-server"));
        } catch (NoClassDefFoundError _) {
            reasons.add("embedded-redis is not on the class path");
        } catch (IOException | RuntimeException e) {
            reasons.add("embedded-redis has no binary for this system: " + e);
        }
        return Optional.empty();
    }

    /** Returns the product and version, because Valkey also installs a {@code redis-server}. */
    String version() throws IOException {
        return Programs.version(file, VERSION);
    }
}
