package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ServerPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The sample as a native image would run it: {@code process-aot} generates its beans, and it starts with {@code
 * spring.aot.enabled}. The store is chosen at build time.
 */
@Tag("faults")
@Tag("nightly")
@Timeout(value = 5, unit = TimeUnit.MINUTES) // generates, compiles and starts an application
class AheadOfTimeTests {

    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    @TempDir
    private Path directory;

    private Process start(String program, String classPath, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", program).toString(), "-cp", classPath));
        // Optimizing code that runs once costs more than it saves.
        String forTheJvm = program.equals("javac") ? "-J" : "";
        command.addAll(List.of(forTheJvm + "-XX:TieredStopAtLevel=1", forTheJvm + "-Duser.language=en"));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private Path log() {
        return directory.resolve("sample.log");
    }

    private void run(String program, List<String> arguments) throws Exception {
        int status = start(program, CLASS_PATH, arguments).waitFor();
        assertThat(status).as(Files.readString(log())).isZero();
    }

    private List<String> generatedSources() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("sources"))) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(".java"))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zookeeper", "jdbc"})
    void sampleLocksWithGeneratedBeans(String backend) throws Exception {
        List<String> options = List.of("--lock.backend=" + backend, "--sample.data-directory=" + directory);
        Path classes = directory.resolve("classes");
        List<String> generate = new ArrayList<>(List.of(
                "org.springframework.boot.SpringApplicationAotProcessor",
                SampleApplication.class.getName(),
                directory.resolve("sources").toString(),
                directory.resolve("resources").toString(),
                classes.toString(),
                "io.distributedlock",
                "sample-app"));
        generate.addAll(options);
        run("java", generate);
        List<String> compile = new ArrayList<>(List.of("-proc:none", "-nowarn", "-d", classes.toString()));
        compile.addAll(generatedSources());
        run("javac", compile);

        int port = ServerPorts.reserve();
        List<String> sample = new ArrayList<>(
                List.of("-Dspring.aot.enabled=true", SampleApplication.class.getName(), "--server.port=" + port));
        sample.addAll(options);
        String classPath = String.join(
                File.pathSeparator,
                classes.toString(),
                directory.resolve("resources").toString(),
                CLASS_PATH);
        Process process = start("java", classPath, sample);
        try {
            Shopper shopper = new Shopper(port);
            await("start of the sample, see " + log())
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> !shopper.get("/orders").isEmpty());
            assertThat(shopper.post("/orders/1/pay").statusCode()).isEqualTo(200);
            assertThat(shopper.get("/actuator/metrics/lock.acquire").toString()).contains("order:#{#");
            assertThat(Files.readString(log())).contains("AOT-processed");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
