package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LockProperties;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.util.ObjectUtils;

/** Compares the tables in docs/annotations.md with the attributes of the annotations. */
class AnnotationDocumentationTests {

    private static final Path PAGE = Path.of("../../docs/annotations.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `\\w+` \\| [^|]* \\|(?= \\S)");

    private static String attributeAndDefault(Method attribute) {
        return "| `%s` | %s |".formatted(attribute.getName(), defaultOf(attribute));
    }

    /** An empty string defaults to the property of the same name, if there is one. */
    private static String defaultOf(Method attribute) {
        Object value = attribute.getDefaultValue();
        if (!ObjectUtils.isEmpty(value)) {
            return "`" + value + "`";
        }
        return Arrays.stream(LockProperties.class.getRecordComponents())
                .map(RecordComponent::getName)
                .filter(attribute.getName()::equals)
                .map(property -> "`lock." + DataObjectPropertyName.toDashedForm(property) + "`")
                .findAny()
                .orElse("none");
    }

    @ParameterizedTest
    @ValueSource(classes = {DistributedLock.class, ScheduledLock.class})
    void tableListsAllAttributesWithTheirDefaults(Class<? extends Annotation> annotation) throws IOException {
        String section = Files.readString(PAGE)
                .split("\n## `@" + annotation.getSimpleName() + "`\n", 2)[1]
                .split("\n## ", 2)[0];

        assertThat(ROW.matcher(section).results().map(MatchResult::group))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(annotation.getDeclaredMethods())
                        .map(AnnotationDocumentationTests::attributeAndDefault)
                        .toList());
    }
}
