package io.distributedlock.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each change to a type outside {@code internal}, or to a property, is intended. */
@Tag("released")
class ReleasedApiTests {

    @Test
    void onlyAllowedBreakingChangesExist() throws IOException {
        List<Path> released = Jars.released();
        List<Path> built = Jars.built();
        List<String> allowed = Files.readAllLines(Path.of("allowed-breaks.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(allowed).allSatisfy(line -> assertThat(line).contains(" because "));

        assertThat(Stream.concat(Breaks.ofTheApi(released, built), Breaks.ofTheProperties(released, built)))
                .as("Breaking changes since the released version. If users gain from one, add the line to"
                        + " verification/compatibility/allowed-breaks.txt, with the reason")
                .containsExactlyInAnyOrderElementsOf(allowed.stream()
                        .map(line -> line.substring(0, line.indexOf(" because ")))
                        .toList());
    }
}
