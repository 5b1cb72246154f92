package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static smoke.Applications.shop;

import io.distributedlock.autoconfigure.EtcdConnectionDetails;
import io.distributedlock.autoconfigure.ZooKeeperConnectionDetails;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Locks go to the server that the application has configured, and nowhere else. */
@ExtendWith(Applications.class)
class StoreTests {

    @Test
    void redisFromProperties() {
        assertLocksIn(Store.REDIS, shop().properties(Applications.redis()));
    }

    @Test
    void redisFromConnectionDetails() {
        assertLocksIn(Store.REDIS, shop(Line.RedisDetails.class));
    }

    @Test
    void zooKeeperFromProperties() {
        assertLocksIn(
                Store.ZOOKEEPER, zooKeeper().properties("lock.zookeeper.connect-string=" + Store.ZOOKEEPER.address()));
    }

    @Test
    void zooKeeperFromConnectionDetails() {
        assertLocksIn(Store.ZOOKEEPER, zooKeeper(ZooKeeperDetails.class));
    }

    @Test
    void etcdFromProperties() {
        assertLocksIn(
                Store.ETCD, shop().properties("lock.backend=etcd", "lock.etcd.endpoints=" + Store.ETCD.address()));
    }

    @Test
    void etcdFromConnectionDetails() {
        assertLocksIn(Store.ETCD, shop(EtcdDetails.class).properties("lock.backend=etcd"));
    }

    @Test
    void databaseFromProperties() {
        assertLocksIn(Store.DATABASE, jdbc().properties(Applications.database()));
    }

    @Test
    void databaseFromConnectionDetails() {
        assertLocksIn(Store.DATABASE, jdbc(Line.JdbcDetails.class));
    }

    @Nested
    @DisabledIfEnvironmentVariable(named = "LOCK_TEST_WITHOUT", matches = "(.*,)?MongoDB(,.*)?")
    class MongoDb {

        @Test
        void fromUri() {
            assertLocksIn(
                    Store.MONGODB, mongoDb().properties(Line.MONGODB_PROPERTIES + ".uri=" + Store.MONGODB.address()));
        }

        @Test
        void fromHostPortAndDatabase() {
            assertLocksIn(
                    Store.MONGODB,
                    mongoDb()
                            .properties(
                                    Line.MONGODB_PROPERTIES + ".host=127.0.0.1",
                                    Line.MONGODB_PROPERTIES + ".port=" + Store.MONGODB.port(),
                                    Line.MONGODB_PROPERTIES + ".database=orders"));
        }

        @Test
        void fromDatabaseThatOverridesTheUri() {
            assertLocksIn(
                    Store.MONGODB,
                    mongoDb()
                            .properties(
                                    Line.MONGODB_PROPERTIES + ".uri=" + Store.MONGODB.address() + "-other",
                                    Line.MONGODB_PROPERTIES + ".database=orders"));
        }

        @Test
        void fromConnectionDetails() {
            assertLocksIn(Store.MONGODB, mongoDb(Line.MongoDetails.class));
        }
    }

    private static SpringApplicationBuilder zooKeeper(Class<?>... beans) {
        return shop(beans)
                .properties(
                        "lock.backend=zookeeper",
                        "lock.zookeeper.session-timeout=1m",
                        "lock.zookeeper.connection-timeout=1m");
    }

    private static SpringApplicationBuilder jdbc(Class<?>... beans) {
        return shop(beans).properties("lock.backend=jdbc", "lock.jdbc.initialize-schema=always");
    }

    private static SpringApplicationBuilder mongoDb(Class<?>... beans) {
        return shop(beans).properties("lock.backend=mongodb", "spring.autoconfigure.exclude=");
    }

    private static void assertLocksIn(Store store, SpringApplicationBuilder shop) {
        int port = store.port();
        String id = UUID.randomUUID().toString();
        Connections.watch();
        try (ConfigurableApplicationContext application = shop.run()) {
            application.getBean(Orders.class).whileLocked(id, () -> {
                Connections.assertOneTo(port);
                assertThat(assertDoesNotThrow(store::contents)).anyMatch(entry -> entry.contains(id));
            });
        }
    }

    static class ZooKeeperDetails implements ZooKeeperConnectionDetails {

        @Override
        public String connectString() {
            return Store.ZOOKEEPER.address();
        }
    }

    static class EtcdDetails implements EtcdConnectionDetails {

        @Override
        public List<String> endpoints() {
            return List.of(Store.ETCD.address());
        }
    }
}
