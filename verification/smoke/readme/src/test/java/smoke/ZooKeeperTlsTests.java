package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.InstanceSpec;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/** ZooKeeper's TLS on the starter's class path, with the settings of the manual. */
class ZooKeeperTlsTests {

    @TempDir
    private Path directory;

    /** Takes one lock. The server needs the epoll classes too, and so starts only with them. */
    @EnableAutoConfiguration
    static class Application {

        public static void main(String[] arguments) {
            try {
                int port = InstanceSpec.getRandomPort();
                if (Boolean.parseBoolean(arguments[0])) {
                    startServer(port);
                }
                SpringApplication.run(
                                Application.class,
                                "--spring.main.web-application-type=none",
                                "--lock.backend=zookeeper",
                                "--lock.zookeeper.connect-string=127.0.0.1:" + port)
                        .getBean(LockManager.class)
                        .withLock(
                                LockRequest.of("order").waitTime(Duration.ofSeconds(30)),
                                () -> System.out.println("LOCKED"));
            } catch (Exception e) {
                e.printStackTrace();
            } finally {
                Runtime.getRuntime().halt(0);
            }
        }

        private static void startServer(int port) throws Exception {
            Properties settings = new Properties();
            settings.setProperty("secureClientPort", String.valueOf(port));
            settings.setProperty("secureClientPortAddress", "127.0.0.1");
            settings.setProperty("serverCnxnFactory", NettyServerCnxnFactory.class.getName());
            settings.setProperty("admin.enableServer", "false");
            ZooKeeperServerEmbedded.builder()
                    .baseDir(Files.createDirectory(Path.of("server")))
                    .configuration(settings)
                    .build()
                    .start();
        }
    }

    @BeforeEach
    void createCertificate() throws Exception {
        String store = "-alias server -storepass secret -keystore ";
        run("keytool", ("-genkeypair -keyalg EC -dname CN=localhost -ext san=ip:127.0.0.1 " + store + "key.p12").split(" "));
        run("keytool", ("-exportcert -file server.crt " + store + "key.p12").split(" "));
        run("keytool", ("-importcert -noprompt -file server.crt " + store + "trust.p12").split(" "));
    }

    @Test
    void startupNamesTheMissingDependency() throws Exception {
        // With these classes, Lettuce would load a native library, and the JVM would warn.
        assertThat(ClassUtils.isPresent("io.netty.channel.epoll.Epoll", null)).isFalse();

        assertThat(runApplication(false)).contains("Add the dependency io.netty:netty-transport-classes-epoll");
    }

    @Test
    void locksWithThatDependency() throws Exception {
        assertThat(runApplication(true)).contains("LOCKED");
    }

    private String runApplication(boolean withEpoll) throws Exception {
        File epoll = new ClassPathResource("netty-transport-classes-epoll.jar").getFile();
        String added = withEpoll ? File.pathSeparator + epoll : "";
        return run(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-Dzookeeper.client.secure=true",
                "-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty",
                "-Dzookeeper.ssl.trustStore.location=trust.p12",
                "-Dzookeeper.ssl.trustStore.password=secret",
                "-Dzookeeper.ssl.keyStore.location=key.p12",
                "-Dzookeeper.ssl.keyStore.password=secret",
                "-cp",
                System.getProperty("java.class.path") + added,
                Application.class.getName(),
                String.valueOf(withEpoll));
    }

    private String run(String tool, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", tool).toString());
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
