package io.distributedlock.internal.job;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.autoconfigure.EtcdLockAutoConfiguration;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.MongoDbLockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisQuorumLockAutoConfiguration;
import io.distributedlock.autoconfigure.ZooKeeperLockAutoConfiguration;
import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MongoDbServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A plain job runs once for each due time and period, with records or without. */
@Tag("stores")
class JobsOnEachStoreTests {

    abstract static class OnStore extends TwoInstancesFixture {

        private final String namespace = UUID.randomUUID().toString();

        abstract ApplicationContextRunner withStore(ApplicationContextRunner application);

        @Override
        ApplicationContextRunner instance(Class<?> job) {
            return withStore(application(job).withPropertyValues("lock.namespace=" + namespace));
        }

        @Test
        void dueTime() {
            assertRunsOnceADay(Nightly.class);
        }

        @Test
        void period() {
            assertRunsOnceADay(Daily.class);
        }
    }

    @Nested
    class OnRedis extends OnStore {

        @RegisterExtension
        static final RedisServerExtension redis = RedisServerExtension.any();

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return application
                    .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class))
                    .withPropertyValues("lock.backend=redis", "lock.redis.url=" + redis.uri());
        }
    }

    @Nested
    class OnRedisQuorum extends OnStore {

        @RegisterExtension
        static final RedisNodesExtension nodes = new RedisNodesExtension(3);

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return application
                    .withConfiguration(AutoConfigurations.of(RedisQuorumLockAutoConfiguration.class))
                    .withPropertyValues(
                            "lock.backend=redis-quorum",
                            "lock.redis.quorum.urls=" + String.join(",", nodes.uris()),
                            "lock.redis.quorum.max-lease-time=8s"); // the startup waits that long
        }
    }

    @Nested
    class OnZooKeeper extends OnStore {

        @RegisterExtension
        static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.any();

        int permissions() {
            return Perms.ALL;
        }

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return application
                    .withConfiguration(AutoConfigurations.of(ZooKeeperLockAutoConfiguration.class))
                    .withPropertyValues("lock.backend=zookeeper", "lock.zookeeper.root=/jobs-" + permissions())
                    .withBean(CuratorFramework.class, () -> {
                        CuratorFramework client = CuratorFrameworkFactory.builder()
                                .connectString(zooKeeper.connectString())
                                .retryPolicy(new RetryOneTime(100))
                                .aclProvider(new Allowing(permissions()))
                                .build();
                        client.start();
                        return client;
                    });
        }
    }

    private record Allowing(int permissions) implements ACLProvider {

        @Override
        public List<ACL> getDefaultAcl() {
            return List.of(new ACL(permissions, ZooDefs.Ids.ANYONE_ID_UNSAFE));
        }

        @Override
        public List<ACL> getAclForPath(String path) {
            return getDefaultAcl();
        }
    }

    @Nested
    class OnZooKeeperWithoutWritePermission extends OnZooKeeper {

        @Override
        int permissions() {
            return Perms.CREATE | Perms.READ | Perms.DELETE;
        }
    }

    @Nested
    class OnEtcd extends OnStore {

        @RegisterExtension
        static final EtcdServerExtension etcd = EtcdServerExtension.any();

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return application
                    .withConfiguration(AutoConfigurations.of(EtcdLockAutoConfiguration.class))
                    .withPropertyValues(
                            "lock.backend=etcd",
                            "lock.etcd.endpoints=" + etcd.urls().get(0));
        }
    }

    @Nested
    class OnMongoDb extends OnStore {

        @RegisterExtension
        static final MongoDbServerExtension mongoDb = MongoDbServerExtension.any();

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return application
                    .withConfiguration(AutoConfigurations.of(MongoDbLockAutoConfiguration.class))
                    .withPropertyValues("lock.backend=mongodb", "lock.mongodb.database=jobs")
                    .withBean(MongoClient.class, () -> MongoClients.create(mongoDb.url()));
        }
    }

    private static ApplicationContextRunner withDatabase(ApplicationContextRunner application, String url) {
        return application
                .withConfiguration(AutoConfigurations.of(JdbcLockAutoConfiguration.class))
                .withPropertyValues("lock.backend=jdbc", "lock.jdbc.initialize-schema=always")
                .withBean(DataSource.class, () -> new DriverManagerDataSource(url));
    }

    @Nested
    class OnPostgres extends OnStore {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return withDatabase(application, postgres.url());
        }
    }

    @Nested
    class OnMariaDb extends OnStore {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        ApplicationContextRunner withStore(ApplicationContextRunner application) {
            return withDatabase(application, mariaDb.url());
        }
    }
}
