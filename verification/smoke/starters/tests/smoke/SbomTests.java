package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.jayway.jsonpath.JsonPath;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An application on the Spring Boot version of our build gets each library in the version that the SBOM lists. */
class SbomTests {

    private static final Path PROJECT = Path.of("../../../..");

    static Stream<String> folders() {
        return Stream.of(System.getProperty("smoke.folders").split(","));
    }

    @ParameterizedTest
    @MethodSource("folders")
    void applicationHasTheListedVersions(String folder) throws IOException {
        String boot = System.getProperty("smoke.boot");
        assumeTrue(
                Files.readString(PROJECT.resolve("lock-bom/pom.xml")).contains("<spring-boot.version>" + boot + "<"),
                "Spring Boot " + boot + " manages other versions than the one of our build");
        Path sbom = PROJECT.resolve(folder).resolve("target/bom.json");
        assumeTrue(Files.exists(sbom), "No SBOM. Build it with: ./mvnw install -DskipTests -Prelease");
        List<Map<String, Object>> components = JsonPath.read(sbom.toFile(), "components");
        List<String> classPath = Stream.of(
                        System.getProperty("surefire.test.class.path").split(File.pathSeparator))
                .map(jar -> jar.replace(File.separatorChar, '/'))
                .toList();

        assertThat(components).isNotEmpty().allSatisfy(component -> {
            String artifact =
                    "/%s/%s/".formatted(component.get("group").toString().replace('.', '/'), component.get("name"));
            assertThat(classPath.stream().filter(jar -> jar.contains(artifact)))
                    .as(artifact)
                    .isNotEmpty()
                    .allSatisfy(jar -> assertThat(jar).contains(artifact + component.get("version") + "/"));
        });
    }
}
