package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.RedisClusterExtension;
import io.distributedlock.testserver.RedisSentinelExtension;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** IPv6 addresses, and host names with an underscore, as Docker Compose gives them. */
class AddressTests {

    private static ApplicationContextRunner backend(String backend, String property) {
        return BackendOnly.of(RedisLockAutoConfiguration.class)
                .withConfiguration(AutoConfigurations.of(
                        RedisQuorumLockAutoConfiguration.class,
                        EtcdLockAutoConfiguration.class,
                        ZooKeeperLockAutoConfiguration.class))
                .withPropertyValues("lock.backend=" + backend, property);
    }

    private static ApplicationContextRunner application(String backend, String property) {
        return backend(backend, property).withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class));
    }

    @Tag("integrations")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        redis     | lock.redis.url=redis://:secret@[::1]                              | redis://[::1]:6379
        redis     | lock.redis.url=redis-sentinel://:secret@[::1]:1/2#main            | redis-sentinel://[::1]:1/2#main
        redis     | lock.redis.url=redis-sentinel://:secret@[::1],[::1]:2,a_b:3#main  | redis-sentinel://[::1]:26379,[::1]:2,a_b:3/0#main
        redis     | lock.redis.url=redis-sentinel://:secret@a_b:1#main                | redis-sentinel://a_b:1/0#main
        redis     | lock.redis.url=redis-cluster://:secret@[::1]:1                    | redis://[::1]:1
        redis     | lock.redis.url=redis-cluster://:secret@a_b:1                      | redis://a_b:1
        redis     | lock.redis.url=rediss-cluster://me:secret@a_b:1,[::1]:2,[::1]     | rediss://a_b:1, rediss://[::1]:2, rediss://[::1]:6379
        etcd      | lock.etcd.endpoints=http://[::1]:1/,http://a_b:2                  | [::1]:1,a_b:2
        zookeeper | lock.zookeeper.connect-string=[::1]:1,a_b:2                       | [::1]:1,a_b:2
        """)
    void descriptionShowsEachServer(String backend, String property, String servers) {
        backend(backend, property)
                .run(context -> assertThat(context.getBean(LockBackend.class).description())
                        .endsWith(" at " + servers));
    }

    /** Returns a proxy on {@code ::1} for a server on the IPv4 loopback address. */
    private static TcpProxy overIpv6(String server) throws IOException {
        try {
            return new TcpProxy(
                    InetAddress.getAllByName("::1")[0],
                    Integer.parseInt(server.replaceFirst(".*?127.0.0.1:(\\d+).*", "$1")));
        } catch (SocketException _) {
            return abort("this machine has no address ::1");
        }
    }

    /** @param property has a placeholder for the server */
    private static void assertLocks(String server, String backend, String property) throws IOException {
        try (TcpProxy proxy = overIpv6(server)) {
            application(backend, property.formatted("[::1]:" + proxy.port()))
                    .withPropertyValues("lock.wait-time=30s")
                    .run(context -> context.getBean(LockManager.class)
                            .acquire(LockRequest.of(UUID.randomUUID().toString()))
                            .close());
        }
    }

    @Nested
    @Tag("stores")
    class SingleServers {

        @RegisterExtension
        static final RedisServerExtension redis = RedisServerExtension.own();

        @RegisterExtension
        static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

        @RegisterExtension
        static final EtcdServerExtension etcd = EtcdServerExtension.cluster(1);

        @Test
        void redis() throws IOException {
            assertLocks(redis.uri(), "redis", "lock.redis.url=redis://%s");
        }

        @Test
        void failureNamesTheAddressInOnePairOfBrackets() {
            application("redis", "lock.redis.url=redis://:secret@[::1]:1")
                    .withPropertyValues("lock.wait-time=0")
                    .run(context -> assertThatThrownBy(
                                    () -> context.getBean(LockManager.class).acquire(LockRequest.of("a")))
                            .hasMessageContaining("redis://[::1]:1")
                            .hasMessageNotContainingAny("[[", "secret"));
        }

        @Test
        void zooKeeper() throws IOException {
            assertLocks(zooKeeper.connectString(), "zookeeper", "lock.zookeeper.connect-string=[::1]:1,%s");
        }

        @Test
        void etcdFailsOverToItsSecondEndpoint() throws IOException {
            assertLocks(etcd.urls().get(0), "etcd", "lock.etcd.endpoints=http://[::1]:1,http://%s");
        }
    }

    @Nested
    @Tag("topologies")
    class RedisLists {

        @RegisterExtension
        static final RedisSentinelExtension sentinels = new RedisSentinelExtension();

        @RegisterExtension
        static final RedisClusterExtension cluster = new RedisClusterExtension(1);

        @Test
        void sentinels() throws IOException {
            String url = sentinels.uri();
            assertLocks(url, "redis", "lock.redis.url=" + url.replaceFirst("127.0.0.1:\\d+", "%s"));
        }

        @Test
        void cluster() throws IOException {
            assertLocks(cluster.uris().get(0), "redis", "lock.redis.url=redis-cluster://[::1]:1,%s");
        }
    }
}
