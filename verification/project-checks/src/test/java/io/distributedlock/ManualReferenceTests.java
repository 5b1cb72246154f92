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

/** Messages, Javadoc and alert rules refer to the manual. The site's link check does not see these. */
class ManualReferenceTests {

    private static final Pattern REFERENCE = Pattern.compile("'([^'\n]+)' on the manual's page '([^'\n]+)'");
    private static final Pattern LINK = Pattern.compile("(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");

    @Test
    void sectionsThatMessagesNameExist() throws IOException {
        List<List<String>> pages = read("../../docs", ".md").stream()
                .map(page -> page.lines().toList())
                .toList();
        List<MatchResult> references = new ArrayList<>();
        for (String sources : List.of(
                "../../lock-spring-boot-autoconfigure/src/main",
                "../../lock-core/src/main",
                "../../lock-backends/zookeeper/src/main",
                "../../lock-backends/redis/src/main")) {
            read(sources, ".java")
                    .forEach(source -> REFERENCE.matcher(source).results().forEach(references::add));
        }

        assertThat(references).isNotEmpty();
        assertThat(references.stream()
                        .filter(reference -> pages.stream()
                                .noneMatch(page -> page.contains("# " + reference.group(2))
                                        && page.stream().anyMatch(line -> line.endsWith("## " + reference.group(1)))))
                        .map(MatchResult::group))
                .as("references to a missing section")
                .isEmpty();
    }

    @Test
    void pagesThatCodeAndAlertRulesNameExist() throws IOException {
        List<String> texts = new ArrayList<>(read("../../docs/operations", ".yml"));
        for (String module : List.of("lock-core", "lock-backends", "lock-spring-boot-autoconfigure", "sample-app")) {
            texts.addAll(read("../../" + module, ".java"));
        }
        List<MatchResult> links =
                texts.stream().flatMap(text -> LINK.matcher(text).results()).toList();

        assertThat(links).anyMatch(link -> link.group(2) != null).allSatisfy(link -> {
            Path page = Path.of("../..", link.group(1));
            assertThat(page).exists();
            if (link.group(2) != null) {
                assertThat(DocumentationLinksTests.anchors(page))
                        .as(link.group())
                        .contains(link.group(2));
            }
        });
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
