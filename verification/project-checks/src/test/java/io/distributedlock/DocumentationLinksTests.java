package io.distributedlock;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Follows the links from README.md as a reader would. */
class DocumentationLinksTests {

    private static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern CODE = Pattern.compile("```.*?```|`[^`\n]*`|<!--.*?-->", Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);

    private static List<String> links(Path page) throws IOException {
        return LINK.matcher(CODE.matcher(Files.readString(page)).replaceAll(""))
                .results()
                .map(link -> link.group(1))
                .filter(not(link -> link.contains("://")))
                .toList();
    }

    /** Returns the anchors that GitHub generates from the page's headings. */
    static List<String> anchors(Path page) throws IOException {
        String text = Files.readString(page).replaceAll("(?s)```.*?```", "");
        return HEADING.matcher(text)
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w\\- ]", "").replace(' ', '-'))
                .toList();
    }

    @Test
    void linksWorkAndLeadToEveryPage() throws IOException {
        Path readme = PROJECT.resolve("README.md");
        Set<Path> reached = new HashSet<>(Set.of(readme));
        Deque<Path> unread = new ArrayDeque<>(reached);
        while (!unread.isEmpty()) {
            Path page = unread.pop();
            for (String link : links(page)) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty()
                        ? page
                        : page.resolveSibling(parts[0]).normalize();
                assertThat(target).as("%s in %s", link, page).exists();
                if (parts.length == 2) {
                    assertThat(anchors(target)).as("%s in %s", link, page).contains(parts[1]);
                }
                if (target.toString().endsWith(".md") && reached.add(target)) {
                    unread.push(target);
                }
            }
        }
        try (Stream<Path> docs = Files.walk(PROJECT.resolve("docs"))) {
            assertThat(reached)
                    .containsAll(
                            docs.filter(page -> page.toString().endsWith(".md")).toList());
        }
    }
}
