package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.alibaba.druid.filter.FilterAdapter;
import com.alibaba.druid.filter.FilterChain;
import com.alibaba.druid.filter.config.ConfigTools;
import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.proxy.jdbc.ConnectionProxy;
import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.mysql.cj.jdbc.MysqlDataSource;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.internal.client.UnpooledDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Lock connections pass the same credentials and TLS settings to the driver as the pool does. */
@Isolated("Sets a system property")
@Tag("integrations")
class DatabaseLoginTests {

    private static final String LEGACY_OVERRIDE = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";
    private static final List<Properties> logins = new CopyOnWriteArrayList<>();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
    private final AtomicInteger issued = new AtomicInteger();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class, JdbcLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues(
                    "lock.backend=jdbc",
                    "spring.datasource.url=" + url,
                    "spring.datasource.driver-class-name=" + RecordingDriver.class.getName());

    /** An H2 driver that records and accepts any credentials and properties. */
    public static class RecordingDriver extends org.h2.Driver {
        @Override
        public Connection connect(String url, Properties properties) throws SQLException {
            logins.add(properties);
            return super.connect(url, new Properties());
        }
    }

    @BeforeEach
    void forgetLogins() {
        logins.clear();
    }

    private static void lock(ApplicationContextRunner configured) {
        configured.run(context -> context.getBean(LockManager.class)
                .acquire(LockRequest.of("order"))
                .close());
    }

    @Test
    void commonsDbcpWithoutAPassword() {
        lock(application.withPropertyValues(
                "spring.datasource.type=org.apache.commons.dbcp2.BasicDataSource", "spring.datasource.username=shop"));

        assertThat(logins)
                .isNotEmpty()
                .allSatisfy(
                        login -> assertThat(login).containsEntry("user", "shop").doesNotContainKey("password"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.zaxxer.hikari.HikariDataSource hikari.data-source-properties.sslmode=verify-full",
                "org.apache.tomcat.jdbc.pool.DataSource tomcat.connection-properties=sslmode=verify-full",
                "org.apache.commons.dbcp2.BasicDataSource dbcp2.connection-properties=sslmode=verify-full"
            })
    void everyConnectionHasTheTlsSettingsAndLoginOfThePool(String settings) {
        String[] pool = settings.split(" ", 2);
        lock(application.withPropertyValues(
                "spring.datasource.type=" + pool[0],
                "spring.datasource." + pool[1],
                "spring.datasource.username=shop",
                "spring.datasource.password=secret"));

        assertThat(logins)
                .isNotEmpty()
                .allSatisfy(login -> assertThat(login)
                        .containsEntry("sslmode", "verify-full")
                        .containsEntry("user", "shop")
                        .containsEntry("password", "secret"));
    }

    /** Druid is not started yet, so it has not decrypted its password. */
    @Test
    @SuppressWarnings("deprecation") // ConfigTools, which applications still use
    void druidPassesOnItsTlsSettingsAndDecryptedPassword() throws Exception {
        String[] keys = ConfigTools.genKeyPair(512);
        DruidDataSource druid = druid();
        druid.setFilters("config");
        druid.setPassword(ConfigTools.encrypt(keys[0], "secret"));
        druid.setConnectionProperties("sslmode=verify-full;config.decrypt=true;config.decrypt.key=" + keys[1]);
        lock(application.withBean(DataSource.class, () -> druid));

        assertThat(logins)
                .isNotEmpty()
                .allSatisfy(login -> assertThat(login)
                        .containsEntry("sslmode", "verify-full")
                        .containsEntry("password", "secret"));
    }

    @Test
    void druidWithAFilterOfTheApplicationIsRefusedUnlessItIsMarked() {
        Supplier<DataSource> filtered = () -> {
            DruidDataSource druid = druid();
            druid.setProxyFilters(List.of(new FilterAdapter() {
                @Override
                public ConnectionProxy connection_connect(FilterChain chain, Properties options) throws SQLException {
                    options.setProperty("sslmode", "verify-full");
                    return chain.connection_connect(options);
                }
            }));
            return druid;
        };

        assertRefused(application.withBean("pool", DataSource.class, filtered), "'pool' (DruidDataSource)");

        lock(application.withBean(DataSource.class, filtered, DatabaseLoginTests::mark));
        assertAllLoginsHaveTls();
    }

    @Test
    void c3p0IsRefusedUnlessItIsMarked() {
        assertRefused(application.withBean("pool", DataSource.class, this::c3p0), "'pool' (ComboPooledDataSource)");

        lock(application.withBean(DataSource.class, this::c3p0, DatabaseLoginTests::mark));
        assertAllLoginsHaveTls();
    }

    @Test
    void c3p0OfSpringBootNeedsADataSourceForTheLocks() {
        ApplicationContextRunner c3p0 =
                application.withPropertyValues("spring.datasource.type=" + ComboPooledDataSource.class.getName());

        assertRefused(c3p0, "'dataSource' (ComboPooledDataSource)");

        lock(c3p0.withBean("locks", DataSource.class, this::c3p0, DatabaseLoginTests::markAsSeparate));
        assertAllLoginsHaveTls();
    }

    private DataSource c3p0() {
        Properties options = new Properties();
        options.setProperty("sslmode", "verify-full");
        ComboPooledDataSource pool = new ComboPooledDataSource();
        pool.setJdbcUrl(url);
        pool.setProperties(options);
        pool.setForceUseNamedDriverClass(true);
        assertThatNoException().isThrownBy(() -> pool.setDriverClass(RecordingDriver.class.getName()));
        return pool;
    }

    private static void mark(BeanDefinition bean) {
        ((AbstractBeanDefinition) bean).addQualifier(new AutowireCandidateQualifier(LockClient.class));
    }

    private static void markAsSeparate(BeanDefinition bean) {
        mark(bean);
        ((AbstractBeanDefinition) bean).setDefaultCandidate(false);
    }

    private static void assertRefused(ApplicationContextRunner configured, String bean) {
        configured.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll(
                        bean,
                        "does not expose its address and all its driver settings",
                        "mark it with @LockClient",
                        "with @LockClient and @Bean(defaultCandidate = false)"));
        assertThat(logins).isEmpty();
    }

    private static void assertAllLoginsHaveTls() {
        assertThat(logins).isNotEmpty().allSatisfy(login -> assertThat(login).containsEntry("sslmode", "verify-full"));
    }

    private DruidDataSource druid() {
        DruidDataSource druid = new DruidDataSource();
        druid.setUrl(url);
        druid.setDriverClassName(RecordingDriver.class.getName());
        druid.setUsername("shop");
        return druid;
    }

    /** The data source's URL does not include settings made through its setters. */
    @Test
    void dataSourceOfMySqlKeepsItsTlsSettings() throws SQLException {
        MysqlDataSource mysql = new MysqlDataSource() {
            @Override
            protected Connection getConnection(Properties properties) throws SQLException {
                return new RecordingDriver().connect(getUrl(), properties);
            }
        };
        mysql.setUrl(url);
        mysql.setSslMode("VERIFY_IDENTITY");
        lock(application.withBean(DataSource.class, () -> mysql));

        assertThat(logins)
                .isNotEmpty()
                .allSatisfy(login -> assertThat(login).containsEntry("sslMode", "VERIFY_IDENTITY"));
    }

    @Test
    void poolFromConnectionDetailsPassesOnItsTlsSettings() {
        lock(withDetails().withPropertyValues("spring.datasource.hikari.data-source-properties.sslmode=verify-full"));

        assertAllLoginsHaveTls();
    }

    @Test
    void connectionDetailsDoNotStandInForARoutingDataSource() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "tenant";
            }
        };
        routing.setTargetDataSources(Map.of("tenant", pool));
        ApplicationContextRunner tenants = withDetails().withBean("routing", DataSource.class, () -> routing);

        assertRefused(tenants, "'routing'");

        lock(tenants.withBean("locks", DataSource.class, this::c3p0, DatabaseLoginTests::markAsSeparate));
        assertAllLoginsHaveTls();
    }

    private ApplicationContextRunner withDetails() {
        return application.withBean(JdbcConnectionDetails.class, () -> new JdbcConnectionDetails() {
            @Override
            public String getUsername() {
                return "sa";
            }

            @Override
            public String getPassword() {
                return "";
            }

            @Override
            public String getJdbcUrl() {
                return url;
            }

            @Override
            public String getDriverClassName() {
                return RecordingDriver.class.getName();
            }
        });
    }

    /** Issues new credentials on each call, as a secret store does. */
    private Credentials issue() {
        int number = issued.incrementAndGet();
        return Credentials.of("user" + number, "password" + number);
    }

    private List<String> connectTwice(HikariDataSource pool) throws SQLException {
        pool.setJdbcUrl(url);
        pool.setDriverClassName(RecordingDriver.class.getName());
        UnpooledDataSource unpooled = new UnpooledDataSource(pool);
        assertThat(unpooled.hasAddress()).isTrue();
        unpooled.getConnection().close();
        unpooled.getConnection().close();
        return logins.stream()
                .map(login -> login.get("user") + ":" + login.get("password"))
                .toList();
    }

    @Test
    void credentialsProviderIsCalledOncePerConnection() throws SQLException {
        HikariDataSource pool = new HikariDataSource();
        pool.setCredentialsProvider(this::issue);

        assertThat(connectTwice(pool)).containsExactly("user1:password1", "user2:password2");
    }

    @Test
    void overriddenCredentialsAreFetchedOncePerConnection() throws SQLException {
        HikariDataSource pool = new HikariDataSource() {
            @Override
            public Credentials getCredentials() {
                return issue();
            }
        };

        assertThat(connectTwice(pool)).containsExactly("user1:password1", "user2:password2");
    }

    @Test
    void overriddenPasswordIsUsedInTheLegacyModeOfHikari() throws SQLException {
        HikariDataSource pool = new HikariDataSource() {
            @Override
            public String getPassword() {
                return issue().getPassword();
            }
        };
        pool.setUsername("shop");
        System.setProperty(LEGACY_OVERRIDE, "true");
        try {
            assertThat(connectTwice(pool)).containsExactly("shop:password1", "shop:password2");
        } finally {
            System.clearProperty(LEGACY_OVERRIDE);
        }
    }

    /** The user name may be in the URL. */
    @Test
    void passwordWithoutAUserIsSent() throws SQLException {
        HikariDataSource pool = new HikariDataSource();
        pool.setPassword("secret");

        assertThat(connectTwice(pool)).containsExactly("null:secret", "null:secret");
    }
}
