package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The application starts while its store is unreachable, and the health details name the address. */
@Timeout(60)
@Tag("integrations")
class UnreachableStoreHealthTests {

    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RedisLockAutoConfiguration.class,
                    RedisQuorumLockAutoConfiguration.class,
                    ZooKeeperLockAutoConfiguration.class,
                    EtcdLockAutoConfiguration.class,
                    MongoAutoConfiguration.class,
                    MongoDbLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    LockHealthContributorAutoConfiguration.class))
            .withPropertyValues("spring.mongodb.uri=mongodb://" + ADDRESS);

    /** Nothing listens at this address, and no other test starts a server on it. */
    private static final String ADDRESS = "127.0.0.1:1";

    @Test
    void healthNamesTheAddressOfAMissingRedis() {
        assertDown("Connection refused", "lock.backend=redis", "lock.redis.url=redis://" + ADDRESS);
    }

    @Test
    void healthNamesTheAddressOfAMissingRedisCluster() {
        assertDown("Connection refused", "lock.backend=redis", "lock.redis.url=redis-cluster://user:secret@" + ADDRESS);
    }

    @Test
    void healthNamesTheAddressesOfAMissingRedisQuorum() {
        assertDown(
                "No quorum: 2 of 3 Redis nodes are required",
                "lock.backend=redis-quorum",
                "lock.redis.quorum.urls=redis://%1$s,redis://%1$s1,redis://%1$s2".formatted(ADDRESS));
    }

    @Test
    void healthNamesTheAddressOfAMissingZooKeeper() {
        assertDown("not connected", "lock.backend=zookeeper", "lock.zookeeper.connect-string=" + ADDRESS);
    }

    @Test
    void healthNamesTheAddressOfAMissingEtcd() {
        assertDown("Connection refused", "lock.backend=etcd", "lock.etcd.endpoints=http://" + ADDRESS);
    }

    @Test
    void healthNamesTheAddressOfAMissingMongoDb() {
        assertDown("Connection refused", "lock.backend=mongodb", "spring.mongodb.uri=mongodb://" + ADDRESS);
    }

    /** Simulates a firewall or a wrong host. */
    @Tag("faults")
    @ParameterizedTest
    @CsvSource({
        "redis, lock.redis.url, redis://",
        "zookeeper, lock.zookeeper.connect-string, ''",
        "etcd, lock.etcd.endpoints, http://",
        "mongodb, spring.mongodb.uri, mongodb://"
    })
    void healthNamesTheSettingOfAnUnresponsiveServer(String backend, String key, String scheme) throws IOException {
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            contextRunner
                    .withPropertyValues(
                            "lock.backend=" + backend, key + "=" + scheme + "127.0.0.1:" + unresponsive.getLocalPort())
                    .run(context -> assertThat(context.getBean("lockHealthContributor", HealthIndicator.class)
                                    .health()
                                    .getDetails()
                                    .get("error"))
                            .asString()
                            .endsWith("Start the server, or correct " + key));
        }
    }

    /** A JVM's first connection can take longer than the health check's timeout. */
    private void assertDown(String reason, String... properties) {
        contextRunner
                .withPropertyValues(properties)
                .run(context -> await("progress").untilAsserted(() -> {
                    Health health = context.getBean("lockHealthContributor", HealthIndicator.class)
                            .health();

                    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                    assertThat(health.getDetails()).containsOnlyKeys("backend", "error");
                    assertThat(health.getDetails().get("backend")).asString().contains(ADDRESS);
                    assertThat(health.getDetails().get("error"))
                            .asString()
                            .contains(reason)
                            .contains(ADDRESS)
                            .doesNotContain("finishConnect")
                            .endsWith("Start the server, or correct " + properties[1].replaceAll("=.*", ""))
                            .doesNotContain("user", "secret", "***");
                }));
    }
}
