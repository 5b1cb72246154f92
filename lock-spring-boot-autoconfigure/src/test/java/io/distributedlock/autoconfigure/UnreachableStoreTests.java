package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testserver.ServerPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Each client's way to report a closed or silent port counts as an outage. */
@Tag("timing")
@Execution(ExecutionMode.CONCURRENT)
class UnreachableStoreTests {

    static Stream<String> stores() {
        return Stream.of(
                "lock.redis.url=redis://ADDRESS",
                "lock.redis.url=redis-cluster://ADDRESS",
                "lock.redis.url=redis-sentinel://ADDRESS#primary",
                "lock.backend=zookeeper lock.zookeeper.connect-string=ADDRESS",
                "lock.backend=etcd lock.etcd.endpoints=http://ADDRESS",
                "lock.backend=mongodb spring.mongodb.uri=mongodb://ADDRESS/shop",
                "lock.backend=jdbc spring.datasource.url=jdbc:postgresql://ADDRESS/shop",
                "lock.backend=jdbc spring.datasource.url=jdbc:mariadb://ADDRESS/shop",
                "lock.backend=jdbc spring.datasource.url=jdbc:mysql://ADDRESS/shop");
    }

    @ParameterizedTest
    @MethodSource("stores")
    void closedPortIsAnOutage(String properties) throws IOException {
        assertOutage(properties, ServerPorts.reserve());
    }

    @ParameterizedTest
    @MethodSource("stores")
    void silentPortIsAnOutage(String properties) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            assertOutage(properties, silent.getLocalPort());
        }
    }

    private static void assertOutage(String properties, int port) {
        Class<?> client =
                properties.contains("mongodb") ? MongoAutoConfiguration.class : DataSourceAutoConfiguration.class;
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        client,
                        RedisLockAutoConfiguration.class,
                        ZooKeeperLockAutoConfiguration.class,
                        EtcdLockAutoConfiguration.class,
                        MongoDbLockAutoConfiguration.class,
                        JdbcLockAutoConfiguration.class,
                        LockAutoConfiguration.class))
                .withPropertyValues("lock.jdbc.initialize-schema=never", "lock.shutdown-timeout=0s")
                .withPropertyValues(
                        properties.replace("ADDRESS", "127.0.0.1:" + port).split(" "))
                .run(context -> assertThat(context.getBean(LockManager.class)
                                .acquireAsync(LockRequest.of("a").waitTime(Duration.ZERO)))
                        .failsWithin(Duration.ofMinutes(1))
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOfSatisfying(
                                LockBackendException.class,
                                failure -> assertThat(failure.isOutage())
                                        .as("%s", failure)
                                        .isTrue()));
    }
}
