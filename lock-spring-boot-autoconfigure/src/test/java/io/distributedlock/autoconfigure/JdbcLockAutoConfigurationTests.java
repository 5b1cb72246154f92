package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.Throughout;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.spi.LockBackend;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.support.TransactionTemplate;

@Isolated("captures the output of the JVM")
class JdbcLockAutoConfigurationTests {

    private static final LockRequest ORDER = LockRequest.of("order");

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    private final ApplicationContextRunner withoutDatabase = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(JdbcLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=jdbc", "lock.namespace=shop", "lock.wait-time=0");

    private final ApplicationContextRunner application = withoutDatabase
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class))
            .withPropertyValues(
                    "spring.datasource.url=" + url,
                    "spring.datasource.hikari.maximum-pool-size=1",
                    "spring.datasource.hikari.connection-timeout=1000");

    private static LockManager locks(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        return context.getBean(LockManager.class);
    }

    private static Integer rows(AssertableApplicationContext context, String table) {
        return context.getBean(JdbcTemplate.class).queryForObject("select count(*) from " + table, Integer.class);
    }

    @Test
    void twoApplicationsExcludeEachOther() {
        application.run(one -> application.run(two -> {
            try (Lease lease = locks(one).acquire(ORDER)) {
                assertThat(lease.isHeld()).isTrue();
                assertThat(Locking.isFree("order", two.getBean(LockManager.class)))
                        .isFalse();
            }
            assertThat(Locking.isFree("order", locks(two))).isTrue();
        }));
    }

    @Test
    void callerThatHoldsTheWholePoolGetsALock() {
        application.run(context -> context.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
            context.getBean(JdbcTemplate.class).execute("select 1");
            assertThat(context.getBean(HikariDataSource.class)
                            .getHikariPoolMXBean()
                            .getIdleConnections())
                    .isZero();
            try (Lease lease = locks(context).acquire(ORDER)) {
                assertThat(lease.isHeld()).isTrue();
            }
        }));
    }

    @Test
    @Tag("timing")
    void callerThatHoldsTheWholePoolWaitsWhileTheHolderRenewsAndReleases() {
        application
                .withPropertyValues("lock.wait-time=60s", "lock.lease-time=8s")
                .run(context -> context.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                    context.getBean(JdbcTemplate.class).execute("select 1");
                    Lease held = locks(context).acquireAsync(ORDER).join();
                    CompletableFuture<Lease> waiting = locks(context).acquireAsync(ORDER);
                    Throughout.check(Duration.ofSeconds(10), () -> {
                        assertThat(waiting).isNotDone();
                        assertThat(held.isHeld()).isTrue();
                    });

                    held.releaseAsync();

                    assertThat(waiting)
                            .succeedsWithin(Duration.ofSeconds(30))
                            .satisfies(lease ->
                                    lease.releaseAsync().toCompletableFuture().join());
                }));
    }

    @Test
    void lockOutlivesARollbackOfItsCaller() {
        application.run(one -> application.run(two -> {
            Lease lease = one.getBean(TransactionTemplate.class).execute(transaction -> {
                transaction.setRollbackOnly();
                one.getBean(JdbcTemplate.class).execute("select 1");
                return locks(one).acquireAsync(ORDER).join();
            });
            assertThat(Locking.isFree("order", locks(two))).isFalse();
            assertThat(lease).isNotNull().satisfies(held -> held.extend(Duration.ofSeconds(1)));
            // close() of an asynchronous lease does not wait for the store.
            lease.releaseAsync().toCompletableFuture().join();
            assertThat(Locking.isFree("order", locks(two))).isTrue();
        }));
    }

    @Test
    void tableHasTheConfiguredName() {
        application.withPropertyValues("lock.jdbc.table=public.shop_locks").run(context -> {
            locks(context).acquire(ORDER).close();
            assertThat(rows(context, "public.shop_locks")).isPositive();
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void missingTableIsReportedAtStartup(CapturedOutput output) {
        application.withPropertyValues("lock.jdbc.initialize-schema=never").run(context -> {
            assertThat(context).hasNotFailed();
            await().untilAsserted(() -> assertThat(output)
                    .contains("acquiring locks fails until it recovers: There is no table 'distributed_lock'")
                    .contains("io/distributedlock/jdbc/schema-h2.sql")
                    .contains("lock.jdbc.initialize-schema=always"));
        });
    }

    @Test
    void missingDatabaseFailsAtStartup() {
        withoutDatabase.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("the application has no DataSource")
                .hasStackTraceContaining("Set spring.datasource.url")
                .hasStackTraceContaining("@LockClient"));
    }

    /** With R2DBC, Spring Boot creates no {@code DataSource}, even if a URL is configured. */
    @Test
    void applicationWithAReactiveDatabaseIsToldToDefineADataSource() {
        ApplicationContextRunner reactive = application.withBean(
                ConnectionFactory.class, () -> ConnectionFactories.get("r2dbc:h2:mem:///reactive"));

        reactive.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("has only a ConnectionFactory of R2DBC")
                .hasStackTraceContaining("with @LockClient and @Bean(defaultCandidate = false)"));

        reactive.withUserConfiguration(OwnDatabase.class)
                .run(context -> locks(context).acquire(ORDER).close());
    }

    /** A data source that does not expose the address of its database. */
    static class Opaque extends AbstractDataSource {
        private final DataSource database;

        Opaque(DataSource database) {
            this.database = database;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return database.getConnection();
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return database.getConnection(user, password);
        }
    }

    @Test
    void databaseWithoutAnAddressFailsAtStartup() {
        withoutDatabase
                .withBean("opaque", DataSource.class, () -> new Opaque(new SimpleDriverDataSource()))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("the DataSource 'opaque' (Opaque) does not expose its address")
                        .hasStackTraceContaining("@LockClient"));
    }

    @Configuration(proxyBeanMethods = false)
    static class Wrapping {
        @Bean
        static BeanPostProcessor wrapsThePool() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof HikariDataSource pool ? new Opaque(pool) : bean;
                }
            };
        }
    }

    /** Spring Boot's connection details have the address, but none of the pool's driver settings. */
    @Test
    void poolInAWrapperThatHidesItNeedsADataSourceForTheLocks() {
        ApplicationContextRunner wrapped = application.withUserConfiguration(Wrapping.class);

        wrapped.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("the DataSource 'dataSource' (Opaque) does not expose its address"));

        wrapped.withUserConfiguration(OwnDatabase.class)
                .run(context -> locks(context).acquire(ORDER).close());
    }

    /** As from {@code @AutoConfigureTestDatabase}. */
    @Test
    void embeddedDatabaseKeepsTheLocks() {
        application
                .withBean(
                        EmbeddedDatabase.class,
                        () -> new EmbeddedDatabaseBuilder()
                                .setType(EmbeddedDatabaseType.H2)
                                .generateUniqueName(true)
                                .build(),
                        bean -> bean.setDestroyMethodName("shutdown"))
                .run(context -> {
                    locks(context).acquire(ORDER).close();
                    assertThat(rows(context, "distributed_lock")).isPositive();
                });
    }

    /** Two connection details beans, as in a test with two containers. */
    @Test
    void connectionDetailsAreNotNeededIfThePoolHasAnAddress() {
        application
                .withBean("pool", DataSource.class, () -> new SimpleDriverDataSource(new org.h2.Driver(), url))
                .withBean("one", JdbcConnectionDetails.class, () -> mock())
                .withBean("two", JdbcConnectionDetails.class, () -> mock())
                .run(context -> locks(context).acquire(ORDER).close());
    }

    /** Secret stores rotate passwords while the application runs. */
    @Test
    void newConnectionsUseTheNewPasswordOfThePool() {
        application.run(context -> {
            locks(context).acquire(ORDER).close();
            context.getBean(JdbcTemplate.class).execute("alter user sa set password 'new'");
            context.getBean(HikariDataSource.class).setPassword("new");

            context.getSourceApplicationContext().stop();
            context.getSourceApplicationContext().start();
            locks(context).acquire(ORDER).close();
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnDatabase {
        @Bean(defaultCandidate = false)
        @LockClient
        DataSource lockDatabase() {
            return new SimpleDriverDataSource(new org.h2.Driver(), "jdbc:h2:mem:only-locks;DB_CLOSE_DELAY=-1");
        }
    }

    @Test
    void markedDatabaseKeepsTheLocks() {
        application.withUserConfiguration(OwnDatabase.class).run(context -> {
            locks(context).acquire(ORDER).close();
            DataSource marked = context.getBean("lockDatabase", DataSource.class);
            assertThat(new JdbcTemplate(marked).queryForList("select name from distributed_lock", String.class))
                    .contains("shop:order");
            assertThat(context.getBean(JdbcTemplate.class).getDataSource())
                    .as("the application's own")
                    .isInstanceOf(HikariDataSource.class);
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoPools {
        @Bean
        HikariDataSource orders() {
            return pool("jdbc:h2:mem:orders");
        }

        @Bean
        @LockClient
        HikariDataSource customers() {
            return pool("jdbc:h2:mem:customers");
        }

        private static HikariDataSource pool(String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(1);
            return pool;
        }
    }

    /** The error for several clients tells users to mark one, which may be a pool that the application also uses. */
    @Test
    void markedPoolOfTheApplicationMayBeExhausted() {
        withoutDatabase.withUserConfiguration(TwoPools.class).run(context -> {
            try (Connection all = context.getBean("customers", DataSource.class).getConnection()) {
                assertThat(all.isValid(1)).isTrue();
                locks(context).acquire(ORDER).close();
            }
        });
    }

    @Test
    void missingLibraryIsNamed() {
        application
                .withClassLoader(new FilteredClassLoader("io.distributedlock.jdbc"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("lock.backend=jdbc needs io.distributedlock:lock-jdbc"));
    }

    @Test
    void applicationStartsWhileTheDatabaseIsDown() {
        application
                .withPropertyValues("spring.datasource.url=jdbc:postgresql://127.0.0.1:1/none")
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(LockBackend.class));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void instancesWithDifferentNumbersOfConnectionsShareTheTable(int connections) {
        application.withPropertyValues("lock.jdbc.connections=" + connections).run(one -> {
            one.getBean(LockBackend.class).check().join();
            int all = connections + 2; // one of the pool, and one that keeps the database in memory
            await().untilAsserted(() ->
                    assertThat(rows(one, "information_schema.sessions")).isEqualTo(all));

            try (Lease _ = locks(one).acquire(ORDER)) {
                application.run(
                        two -> assertThat(Locking.isFree("order", locks(two))).isFalse());
            }
        });
    }
}
