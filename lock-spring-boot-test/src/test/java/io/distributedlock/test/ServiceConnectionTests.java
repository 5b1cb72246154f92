package io.distributedlock.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.autoconfigure.EtcdLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.autoconfigure.ZooKeeperLockAutoConfiguration;
import io.distributedlock.spi.LockBackend;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.context.ImportTestcontainers;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** Needs no container engine: the containers are never started, and only report an address. */
class ServiceConnectionTests {

    @Test
    void locksAreInTheRedisContainer() {
        assertStore("redis", Redis.class, "redis://container.invalid:16379");
    }

    @Test
    void locksAreInTheZooKeeperContainer() {
        assertStore("zookeeper", ZooKeeper.class, "container.invalid:12181");
    }

    @Test
    void locksAreInTheEtcdContainer() {
        assertStore("etcd", Etcd.class, "container.invalid:12379");
    }

    private static void assertStore(String backend, Class<?> containers, String address) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ServiceConnectionAutoConfiguration.class,
                        LockAutoConfiguration.class,
                        EtcdLockAutoConfiguration.class,
                        RedisLockAutoConfiguration.class,
                        ZooKeeperLockAutoConfiguration.class))
                .withPropertyValues("lock.backend=" + backend)
                .withUserConfiguration(containers)
                .run(context -> assertThat(context.getBean(LockBackend.class).description())
                        .endsWith(address));
    }

    @ImportTestcontainers
    static class Redis {

        @ServiceConnection
        static final Unstarted STORE = new Unstarted("redis:8");
    }

    @ImportTestcontainers
    static class ZooKeeper {

        @ServiceConnection
        static final Unstarted STORE = new Unstarted("zookeeper:3.9");
    }

    @ImportTestcontainers
    static class Etcd {

        @ServiceConnection
        static final Unstarted STORE = new Unstarted("quay.io/coreos/etcd:v3.6.0");
    }

    /** As shown in the manual. */
    static class Documented {

        @ServiceConnection
        static final GenericContainer<?> ZOOKEEPER = new GenericContainer<>("zookeeper:3.9").withExposedPorts(2181);
    }

    static final class Unstarted extends GenericContainer<Unstarted> {

        private final String image;

        Unstarted(String image) {
            super(DockerImageName.parse(image));
            this.image = image;
        }

        @Override
        public String getDockerImageName() {
            return image;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public String getHost() {
            return "container.invalid";
        }

        @Override
        public Integer getMappedPort(int port) {
            return 10_000 + port;
        }
    }
}
