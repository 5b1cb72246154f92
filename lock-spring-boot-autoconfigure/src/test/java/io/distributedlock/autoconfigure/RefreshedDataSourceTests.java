package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The application replaces or reconfigures its {@code DataSource} while it runs. */
@Tag("integrations")
class RefreshedDataSourceTests {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
    private final SingleConnectionDataSource administrator = new SingleConnectionDataSource(url, "sa", "", true);
    private final JdbcTemplate database = new JdbcTemplate(administrator);
    private final AtomicReference<DataSource> configured = new AtomicReference<>(pool(url, "first"));
    private final DelegatingDataSource delegating = new DelegatingDataSource(configured.get());
    private final RefreshScope scope = new RefreshScope();

    /** Like Spring Cloud's scope, whose auto-configuration would apply to the applications of all tests. */
    static final class RefreshScope extends SimpleThreadScope {

        private final Map<String, Object> beans = new ConcurrentHashMap<>();

        @Override
        public Object get(String name, ObjectFactory<?> factory) {
            return beans.computeIfAbsent(name, _ -> factory.getObject());
        }

        @Override
        public void registerDestructionCallback(String name, Runnable callback) {}

        void refresh() {
            beans.clear();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Refreshable {
        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        DataSource dataSource(Supplier<DataSource> configured) {
            return configured.get();
        }
    }

    @BeforeEach
    void createUser() {
        database.execute("create user shop password 'first' admin");
        database.execute("create schema other");
    }

    @AfterEach
    void dropDatabase() {
        administrator.destroy();
    }

    private static DataSource pool(String url, String password) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername("shop");
        pool.setPassword(password);
        return pool;
    }

    private static ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(JdbcLockAutoConfiguration.class, LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=jdbc", "lock.namespace=shop", "lock.lease-time=2m");
    }

    private ApplicationContextRunner application(String kind) {
        Supplier<DataSource> current = configured::get;
        return kind.equals("delegating")
                ? application().withBean("dataSource", DataSource.class, () -> delegating)
                : application()
                        .withInitializer(context -> context.getBeanFactory().registerScope("refresh", scope))
                        .withBean(Supplier.class, () -> current)
                        .withUserConfiguration(Refreshable.class);
    }

    private void changeTo(DataSource pool) {
        configured.set(pool);
        delegating.setTargetDataSource(pool);
        scope.refresh();
    }

    private void dropConnections() {
        database.queryForList(
                "select abort_session(session_id) from information_schema.sessions where session_id <> session_id()");
    }

    private List<String> held() {
        return database.queryForList(
                "select name from distributed_lock where name like 'shop:order%' and char_length(queue) >= 20",
                String.class);
    }

    private static void awaitHealth(ApplicationContext context, boolean up) {
        LockBackend backend = context.getBean(LockBackend.class);
        await().atMost(LONG)
                .until(() -> backend.check().handle((_, e) -> e == null).get() == up);
    }

    private static LockRequest order(int id) {
        return LockRequest.of("order:" + id).waitTime(LONG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scoped", "delegating"})
    void newPasswordAndDriverOptionsApply(String kind) {
        application(kind).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            try (Lease _ = locks.acquire(order(1))) {
                database.execute("alter user shop set password 'second'");
                changeTo(pool(url + ";QUERY_TIMEOUT=60000", "second"));
                dropConnections();

                try (Lease _ = locks.acquire(order(2))) {
                    assertThat(held()).containsExactlyInAnyOrder("shop:order:1", "shop:order:2");
                }
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"scoped -another", "delegating ;SCHEMA=other"})
    void anotherDatabaseStopsNewLocksUntilTheChangeIsUndone(String change) {
        String[] kindAndSuffix = change.split(" ", 2);
        application(kindAndSuffix[0]).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            try (Lease _ = locks.acquire(order(1))) {
                changeTo(pool(url + kindAndSuffix[1], "first"));
                awaitHealth(context, false);

                assertThatThrownBy(() -> locks.acquire(order(2).waitTime(Duration.ZERO)))
                        .hasMessageContaining("The DataSource 'dataSource' has changed from " + url)
                        .hasMessageContaining("Undo the change");
                assertThat(held()).containsExactly("shop:order:1");
                dropConnections();
            }
            await().atMost(LONG).until(() -> held().isEmpty());

            changeTo(pool(url, "first"));
            awaitHealth(context, true);
            try (Lease _ = locks.acquire(order(3))) {
                assertThat(held()).containsExactly("shop:order:3");
            }
        });
    }

    @Test
    void urlThatIsChangedInPlaceIsNoticed() {
        DriverManagerDataSource direct = new DriverManagerDataSource(url, "shop", "first");
        application().withBean(DataSource.class, () -> direct).run(context -> {
            awaitHealth(context, true);
            direct.setUrl(url + "-another");
            awaitHealth(context, false);

            assertThat(context.getBean(LockBackend.class).check())
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContaining("to " + url + "-another");
        });
    }
}
