package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the guide lists the versions of the stores that run in the test JVM. {@code .ci/run} checks the other
 * stores.
 */
class TestedVersionsTests {

    @ParameterizedTest
    @CsvSource({"ZooKeeper, org.apache.zookeeper.ZooKeeper", "H2, org.h2.Driver"})
    void theGuideNamesTheVersionOnTheClassPath(String store, Class<?> type) throws IOException {
        String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
        String version = jar.replaceFirst(".*-(\\d+\\.\\d+)\\.[^/]*jar$", "$1");

        assertThat(Files.readAllLines(Path.of("../../docs/backends.md")))
                .anyMatch(row -> row.startsWith("| " + store + " |") && row.endsWith("| " + version + " |"));
    }
}
