package smoke;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import smoke.unusual.Journal;
import smoke.unusual.OwnEngines;
import smoke.unusual.UnusualBeans;

/**
 * Unusual beans get the same fields and lifecycle calls with the starter as without it, and as with the released
 * version.
 */
class UnusualBeansTests {

    private static final String BOOT = System.getProperty("smoke.boot");
    private static final Path OUTPUT = Path.of("target", BOOT);

    private static Properties withStarter;

    @BeforeAll
    static void runWithTheStarter() throws Exception {
        withStarter = journal("with", classPath("starter"), UnusualBeans.class, OwnEngines.class);
    }

    @Test
    void starterChangesNoFieldOrLifecycleCall() throws Exception {
        Properties without = journal("without", "", UnusualBeans.class);

        assertThat(without).hasSize(UnusualBeans.class.getClasses().length);
        assertThat(withStarter).containsAllEntriesOf(without);
    }

    @Test
    void everyApplicationStarts() {
        assertThat(withStarter).allSatisfy((application, events) -> assertThat(events.toString())
                .as("%s", application)
                .startsWith("@PostConstruct, @Value shop, @Autowired true")
                .doesNotContain("false")
                .endsWith("@PreDestroy"));
    }

    @Test
    void applicationThatStartsWithTheReleasedVersionStillStarts() throws Exception {
        String folder = System.getProperty("lock.released");
        assumeTrue(folder != null, "Name the released version's jars: -Dlock.released=\"$(.ci/released-jars)\"");
        String releasedJars = Stream.of(classPath("starter").split(File.pathSeparator))
                .map(Path::of)
                .map(jar -> jar.getFileName().toString().startsWith("lock-") ? released(folder, jar) : jar)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));

        assertThat(releasedJars).contains(Path.of(folder, "lock-core-").toString());

        Properties released = journal("released", releasedJars, UnusualBeans.class, OwnEngines.class);

        released.values().removeIf(events -> events.toString().startsWith(Journal.FAILED));
        assertThat(released).isNotEmpty().allSatisfy((application, events) -> assertThat(withStarter.get(application))
                .asString()
                .doesNotStartWith(Journal.FAILED));
    }

    /** Returns the jar of the same artifact in the folder, whatever its version. */
    private static Path released(String folder, Path jar) {
        String artifact = jar.getParent().getParent().getFileName().toString();
        return Stream.of(new File(folder).listFiles((directory, name) -> name.matches(artifact + "-\\d.*")))
                .map(File::toPath)
                .findFirst()
                .orElse(jar);
    }

    private static String classPath(String part) throws IOException {
        return Files.readString(Path.of("applications", "worker", "target", BOOT, part + ".classpath"));
    }

    private static Properties journal(String variant, String starter, Class<?>... applications) throws Exception {
        Path file = OUTPUT.resolve("unusual-" + variant + ".properties");
        Path log = OUTPUT.resolve("unusual-" + variant + ".log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                Journal.class.getName(),
                file.toString()));
        Stream.of(applications).map(Class::getName).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        String own = OUTPUT.resolve("test-classes") + File.pathSeparator + classPath("application");
        builder.environment().put("CLASSPATH", own + File.pathSeparator + starter);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(5, MINUTES) && process.exitValue() == 0)
                    .withFailMessage("The applications failed. %s:%n%s", log, Files.readString(log))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        Properties journal = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            journal.load(reader);
        }
        return journal;
    }
}
