package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.spi.LockBackend;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.util.ClassUtils;

/** A starter is enough to lock a method, and brings no client of another store. */
class StarterTests {

    private static final List<String> BACKENDS =
            List.of(System.getProperty("smoke.backends").split(","));

    @EnableAutoConfiguration
    @Import(Orders.class)
    static class Application {}

    static class Orders {

        @DistributedLock(name = "order:#{#id}", waitTime = "0")
        public String pay(long id) {
            return "paid";
        }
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

    @Test
    void locksAMethod() throws IOException {
        if (BACKENDS.get(0).equals("jdbc")) {
            assertLocks("--lock.backend=jdbc", "H2");
            return;
        }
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
        String[] settings = {setting, "--spring.data.mongodb.port=1"};
        try (ConfigurableApplicationContext application = SpringApplication.run(Application.class, settings)) {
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
