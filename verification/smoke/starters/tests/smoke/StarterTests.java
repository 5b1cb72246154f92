package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.LockBackend;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.util.ClassUtils;
import smoke.StarterApplication.Orders;

/** A starter is enough to lock a method, and brings no client of another store. */
class StarterTests {

    private static final List<String> BACKENDS =
            List.of(System.getProperty("smoke.backends").split(","));

    @AfterEach
    void stopUsingGeneratedCode() {
        SpringProperties.setProperty(AotDetector.AOT_ENABLED, null);
    }

    @ParameterizedTest
    @CsvSource({
        "redis, io.lettuce.core.RedisClient",
        "zookeeper, org.apache.zookeeper.ZooKeeper",
        "jdbc, io.distributedlock.jdbc.JdbcLockBackend",
        "etcd, io.etcd.jetcd.Client",
        "mongodb, com.mongodb.client.MongoClient"
    })
    void hasOnlyItsOwnClients(String backend, String client) {
        assertThat(ClassUtils.isPresent(client, null)).isEqualTo(BACKENDS.contains(backend));
    }

    static List<Boolean> generatedCode() {
        return Boolean.getBoolean("smoke.aot") ? List.of(false, true) : List.of(false);
    }

    @ParameterizedTest
    @MethodSource("generatedCode")
    @ExtendWith(OutputCaptureExtension.class)
    void locksAMethod(boolean usesGeneratedCode, CapturedOutput output) throws IOException {
        SpringProperties.setProperty(AotDetector.AOT_ENABLED, Boolean.toString(usesGeneratedCode));
        if (BACKENDS.get(0).equals("jdbc")) {
            assertLocks("--lock.backend=jdbc", "H2");
        } else {
            assertLocksInRedis();
        }
        assertThat(output.getAll().contains("AOT-processed")).isEqualTo(usesGeneratedCode);
        assertThat(output.getAll().contains("ahead of time with no leader election")).isEqualTo(usesGeneratedCode);
        assertThat(output).doesNotContain("ahead of time with lock");
    }

    private static void assertLocksInRedis() throws IOException {
        String port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = Integer.toString(free.getLocalPort());
        }
        // From the PATH: an embedded server would change the versions that the SBOM is compared with.
        Process redis = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertLocks("--lock.redis.url=redis://127.0.0.1:" + port, "Redis at");
        } finally {
            redis.destroy();
        }
    }

    private static void assertLocks(String setting, String store) {
        // With MongoDB's driver on the class path, Spring Boot 3 would connect to its default port.
        // The role is the only setting that differs from those of the build.
        String[] settings = {setting, "--spring.data.mongodb.port=1", "--lock.election.roles=billing"};
        SpringApplication starter = new SpringApplication(StarterApplication.class);
        starter.setMainApplicationClass(StarterApplication.class);
        try (ConfigurableApplicationContext application = starter.run(settings)) {
            assertThat(application.getBean(LockBackend.class).description()).containsIgnoringCase(store);
            Orders orders = application.getBean(Orders.class);
            LockRequest order = LockRequest.of("order:7").waitTime(Duration.ofMinutes(1));
            Lease other = application.getBean(LockManager.class).acquireAsync(order).join();

            assertThatThrownBy(() -> orders.pay(7)).isInstanceOf(LockNotAcquiredException.class);
            other.close();
            assertThat(orders.pay(7)).isEqualTo("paid");
        }
    }
}
