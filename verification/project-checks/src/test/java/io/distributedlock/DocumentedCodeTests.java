package io.distributedlock;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.ClassUtils;

/**
 * Each Java and Kotlin example in the manual is an excerpt of compiled code. {@code …} matches anything, and comments
 * are ignored.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DocumentedCodeTests {

    private static final Pattern IMPORT = Pattern.compile("(?m)^import (.*?);?\n");
    private static final Pattern TYPE = Pattern.compile("(?<![\\w.])[A-Z]\\w*");
    private static final Pattern JAVA = Pattern.compile("```(?:java|kotlin)\n(.*?)```", Pattern.DOTALL);

    private final List<String> code = Stream.of(
                    "lock-spring-boot-autoconfigure/src/fixtures",
                    "lock-spring-boot-autoconfigure/src/test",
                    "lock-spring-boot-test/src/test",
                    "verification/integration-tests/src/test",
                    "verification/smoke/migration/src/test",
                    "verification/smoke/brokers/src/test",
                    "verification/smoke/webflux/src/test",
                    "verification/smoke/native/src")
            .map(sources -> Path.of("../..", sources))
            .flatMap(tests -> Stream.concat(files(tests, ".java"), files(tests, ".kt")))
            .map(DocumentedCodeTests::read)
            .toList();

    private final Set<String> types = Stream.of(
                    "lock-core", "lock-testkit", "lock-spring-boot-autoconfigure", "lock-spring-boot-test")
            .flatMap(module -> files(Path.of("../..", module, "src/main"), ".java"))
            .map(file ->
                    file.toString().replaceAll(".*java.(io.*)\\.java", "$1").replaceAll("[/\\\\]", "."))
            .collect(toSet());

    static Stream<Path> pages() {
        return Stream.concat(Stream.of(Path.of("../../README.md")), files(Path.of("../../docs"), ".md"));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageShowsCompiledCode(Path page) throws IOException {
        assertThat(examples(page))
                .allSatisfy(example -> assertThat(code)
                        .anyMatch(
                                pattern(IMPORT.matcher(example).replaceAll("")).asPredicate()));
    }

    /** Without imports, readers would have to guess the packages of this library's types. */
    @ParameterizedTest
    @MethodSource("pages")
    void pageImportsOurTypes(Path page) throws IOException {
        String examples = String.join("", examples(page));
        Set<String> imported = words(IMPORT, 1, examples);
        Set<String> named = words(TYPE, 0, examples.replaceAll("\"[^\"]*\"|//.*", ""));
        assertThat(imported)
                .containsAll(types.stream()
                        .filter(type -> named.contains(ClassUtils.getShortName(type)))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("pages")
    void examplesStartAtTheMarginAndCloseTheirBraces(Path page) throws IOException {
        assertThat(examples(page)).allSatisfy(example -> {
            assertThat(IMPORT.matcher(example).replaceAll("").replaceFirst("^\n+", ""))
                    .doesNotStartWith(" ");
            assertThat(example.replaceAll("[^{]", "")).as(example).hasSameSizeAs(example.replaceAll("[^}]", ""));
        });
    }

    private static Set<String> words(Pattern pattern, int group, String text) {
        return pattern.matcher(text).results().map(found -> found.group(group)).collect(toSet());
    }

    private static List<String> examples(Path page) throws IOException {
        return JAVA.matcher(Files.readString(page))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static Pattern pattern(String example) {
        return Pattern.compile(
                Stream.of(essence(example).split("…", -1)).map(Pattern::quote).collect(joining(".*?")));
    }

    private static Stream<Path> files(Path directory, String type) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(type)).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return essence(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String essence(String code) {
        return code.replaceAll("(?<!:)//.*", "").replaceAll("\\s+", "");
    }
}
