package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Messages cannot contain links, so they name a section and a page. The site's link check does not see these. */
class ManualReferenceTests {

    private static final Pattern REFERENCE = Pattern.compile("'([^'\n]+)' on the manual's page '([^'\n]+)'");

    @Test
    void sectionsThatMessagesNameExist() throws IOException {
        List<List<String>> pages = read("../../docs", ".md").stream()
                .map(page -> page.lines().toList())
                .toList();
        List<MatchResult> references = new ArrayList<>();
        for (String sources : List.of(
                "../../lock-spring-boot-autoconfigure/src/main",
                "../../lock-core/src/main",
                "../../lock-backends/redis/src/main")) {
            read(sources, ".java")
                    .forEach(source -> REFERENCE.matcher(source).results().forEach(references::add));
        }

        assertThat(references).isNotEmpty();
        assertThat(references.stream()
                        .filter(reference -> pages.stream()
                                .noneMatch(page -> page.containsAll(
                                        List.of("# " + reference.group(2), "## " + reference.group(1)))))
                        .map(MatchResult::group))
                .as("references to a missing section")
                .isEmpty();
    }

    private static List<String> read(String directory, String type) throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of(directory))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(type)).toList()) {
                texts.add(Files.readString(file));
            }
        }
        return texts;
    }
}
