package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Commands in the manual can be pasted into bash, zsh and PowerShell. Interactive zsh accepts no comments, and expands
 * {@code ?} and {@code *} as globs; PowerShell splits {@code -Da.b=c} at the dot. Quoting prevents the expansion and
 * the split.
 */
class DocumentedCommandsTests {

    private static final Pattern SHELL = Pattern.compile("```(?:shell|bash|sh|console)\n(.*?)```", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("\"[^\"`!]*\"|'[^']*'");

    static Stream<Path> pages() {
        return Stream.concat(DocumentedCodeTests.pages(), Stream.of(Path.of("../../CONTRIBUTING.md")));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void commandsWorkInAllShells(Path page) throws IOException {
        assertThat(SHELL.matcher(Files.readString(page))
                        .results()
                        .flatMap(found -> found.group(1).lines()))
                .allSatisfy(command -> assertThat(QUOTED.matcher(command).replaceAll("_"))
                        .matches("[\\w ./:@+=,-]+")
                        .doesNotContainPattern("-D\\S*\\."));
    }
}
