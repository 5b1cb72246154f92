package smoke;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.core.task.TaskExecutor;
import org.springframework.util.PatternMatchUtils;
import redis.embedded.RedisServer;
import smoke.mvc.Shop;

/**
 * Adding the starter to an application changes none of its beans, except as the guide says. Each application runs in
 * two processes, because the libraries that come with the starter also change what Spring Boot configures.
 */
class DifferentialTests {

    private static final String BOOT = System.getProperty("smoke.boot");
    private static final Path OUTPUT = Path.of("target", BOOT);
    private static final Path GUIDE = Path.of("../../../docs/dependencies.md");
    private static final Pattern CODE = Pattern.compile("`(.+?)`");

    private static final List<Application> APPLICATIONS = List.of(
            new Application("worker", Applications.Plain.class, "lock.redis.url"),
            new Application("mvc", Shop.class, "lock.redis.url"),
            new Application("webflux", Applications.Plain.class, "lock.redis.url"),
            new Application("batch", Applications.Scheduling.class, "spring.data.redis.url"),
            new Application("jedis", Applications.Plain.class, "spring.data.redis.url"));

    private static RedisServer redis;
    private static int redisPort;

    @BeforeAll
    static void startRedis() throws IOException {
        assertThat(SpringBootVersion.getVersion()).isEqualTo(BOOT);
        try (ServerSocket free = new ServerSocket(0)) {
            redisPort = free.getLocalPort();
        }
        redis = RedisServer.newRedisServer().bind("127.0.0.1").port(redisPort).build();
        redis.start();
    }

    @AfterAll
    static void stopRedis() throws IOException {
        redis.stop();
    }

    @Test
    void starterChangesOnlyWhatTheGuideLists() throws Exception {
        List<String> exceptions = documentedExceptions();
        List<Change> changes = new ArrayList<>();
        for (Application application : APPLICATIONS) {
            changes.addAll(application.changes());
        }

        assertThat(changes)
                .filteredOn(change -> exceptions.stream().noneMatch(exception -> covers(exception, change)))
                .as("changes that %s does not list", GUIDE)
                .isEmpty();
        assertThat(exceptions)
                .filteredOn(exception -> changes.stream().noneMatch(change -> covers(exception, change)))
                .as("exceptions in %s that no longer occur", GUIDE)
                .isEmpty();
    }

    private static boolean covers(String exception, Change change) {
        return PatternMatchUtils.simpleMatch(exception, change.subject());
    }

    /** Reads the guide's table, whose columns are the classes of beans, types, and the Spring Boot version. */
    private static List<String> documentedExceptions() throws IOException {
        List<String[]> rows = Files.readAllLines(GUIDE).stream()
                .dropWhile(line -> !line.equals("## Effects on other beans"))
                .dropWhile(line -> !line.startsWith("| ---"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\s*\\|\\s*"))
                .filter(cells -> cells[3].equals("all") || BOOT.startsWith(cells[3] + "."))
                .toList();
        List<String> exceptions = new ArrayList<>();
        for (String[] cells : rows) {
            CODE.matcher(cells[1]).results().forEach(name -> exceptions.add(Snapshot.BEAN + name.group(1)));
            CODE.matcher(cells[2]).results().forEach(name -> exceptions.add(Snapshot.TYPE + name.group(1)));
        }
        assertThat(exceptions).as("the table of exceptions in %s", GUIDE).isNotEmpty();
        return exceptions;
    }

    /** An application with the libraries of a module in the directory "applications". */
    private record Application(String libraries, Class<?> source, String redisProperty) {

        List<Change> changes() throws Exception {
            String own = OUTPUT.resolve("test-classes") + File.pathSeparator + classPath("application");
            try (Run plain = start("without", own);
                    Run withStarter = start("with", own + File.pathSeparator + classPath("starter"))) {
                Properties before = plain.snapshot();
                Properties after = withStarter.snapshot();
                assertThat(own).doesNotContain("distributedlock");
                assertThat(after).containsKey(Snapshot.BEAN + "distributedLockManager");
                assertThat(before).containsKey(Snapshot.TYPE + TaskExecutor.class.getName());
                return Change.between(libraries, before, after);
            }
        }

        private String classPath(String part) throws IOException {
            return Files.readString(Path.of("applications", libraries, "target", BOOT, part + ".classpath"));
        }

        private Run start(String variant, String classPath) throws IOException {
            Path snapshot = OUTPUT.resolve(libraries + "-" + variant + ".properties");
            Path log = OUTPUT.resolve(libraries + "-" + variant + ".log");
            ProcessBuilder process = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote", // most of the time goes into loading classes
                    "-Xmx256m",
                    Snapshot.class.getName(),
                    snapshot.toString(),
                    source.getName(),
                    "--server.address=127.0.0.1",
                    "--server.port=0",
                    "--management.endpoints.web.exposure.include=health,locks",
                    "--" + redisProperty + "=redis://127.0.0.1:" + redisPort);
            process.environment().put("CLASSPATH", classPath);
            return new Run(process.redirectErrorStream(true).redirectOutput(log.toFile()).start(), snapshot, log);
        }
    }

    private record Run(Process process, Path output, Path log) implements AutoCloseable {

        Properties snapshot() throws Exception {
            boolean succeeded = process.waitFor(5, MINUTES) && process.exitValue() == 0;
            assertThat(succeeded)
                    .withFailMessage("The application failed. %s:%n%s", log, Files.readString(log))
                    .isTrue();
            Properties snapshot = new Properties();
            try (Reader file = Files.newBufferedReader(output)) {
                snapshot.load(file);
            }
            return snapshot;
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
