package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.LockClient;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.mockito.Mockito;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** The locks leave the application its whole pool, whatever wraps it, or else startup warns. */
@Tag("integrations")
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
class WrappedPoolTests {

    private static final String BORROWS = "borrow their connections";

    private final HikariDataSource pool = new HikariDataSource();

    WrappedPoolTests() {
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    private static void afterALock(DataSource bean, boolean isMarked, Runnable check) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(JdbcLockAutoConfiguration.class, LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=jdbc", "lock.jdbc.initialize-schema=always")
                .withBean(DataSource.class, () -> bean, definition -> {
                    if (isMarked) {
                        ((AbstractBeanDefinition) definition)
                                .addQualifier(new AutowireCandidateQualifier(LockClient.class));
                    }
                })
                .run(context -> {
                    context.getBean(LockManager.class)
                            .acquire(LockRequest.of("order"))
                            .close();
                    check.run();
                });
    }

    static Stream<Named<UnaryOperator<DataSource>>> bypassed() {
        return Stream.of(
                Named.of("datasource-proxy", ProxyDataSource::new),
                Named.of("a spy", Mockito::spy),
                Named.of("a JDK proxy", pool -> proxy(pool, false)),
                Named.of("a class proxy", pool -> proxy(pool, true)),
                Named.of("twice", pool -> new ProxyDataSource(new ProxyDataSource(pool))),
                Named.of("around a lazy proxy", pool -> new ProxyDataSource(new LazyConnectionDataSourceProxy(pool))),
                Named.of("inside a lazy proxy", pool -> new LazyConnectionDataSourceProxy(new ProxyDataSource(pool))));
    }

    private static DataSource proxy(DataSource pool, boolean ofClass) {
        ProxyFactory factory = new ProxyFactory(pool);
        factory.setProxyTargetClass(ofClass);
        return (DataSource) factory.getProxy();
    }

    @ParameterizedTest
    @MethodSource("bypassed")
    void locksStayOutsideThePool(UnaryOperator<DataSource> wrapper, CapturedOutput output) {
        for (boolean isMarked : List.of(false, true)) {
            afterALock(
                    wrapper.apply(pool),
                    isMarked,
                    () -> assertThat(pool.isRunning()).as("the pool was used").isFalse());
        }
        assertThat(output).doesNotContain(BORROWS);
    }

    static Stream<Named<UnaryOperator<DataSource>>> notBypassed() {
        return Stream.of(
                Named.of("a proxy around a router", pool -> {
                    AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                        @Override
                        protected Object determineCurrentLookupKey() {
                            return "only";
                        }
                    };
                    router.setTargetDataSources(Map.of("only", pool));
                    router.afterPropertiesSet();
                    return new ProxyDataSource(router);
                }),
                Named.of("a pool around a pool", pool -> {
                    HikariDataSource outer = new HikariDataSource();
                    outer.setDataSource(pool);
                    return outer;
                }));
    }

    @ParameterizedTest
    @MethodSource("notBypassed")
    void locksThatBorrowCauseAWarning(UnaryOperator<DataSource> wrapper, CapturedOutput output) {
        afterALock(
                wrapper.apply(pool),
                false,
                () -> assertThat(pool.getHikariPoolMXBean().getActiveConnections())
                        .isPositive());

        assertThat(output).containsOnlyOnce(BORROWS).contains("@LockClient");
    }

    @Test
    void wrappersOfAnUnpooledDataSourceCauseNoWarning(CapturedOutput output) {
        DataSource unpooled = new DriverManagerDataSource(pool.getJdbcUrl());
        pool.setDataSource(unpooled);

        afterALock(pool, false, () -> {});
        afterALock(new ProxyDataSource(unpooled), false, () -> {});

        assertThat(output).doesNotContain(BORROWS);
    }

    /** Connects each URL to H2, and records the calls. */
    public static final class RecordingDriver extends org.h2.Driver {

        static final Set<Driver> instances = ConcurrentHashMap.newKeySet();
        static volatile Properties options = new Properties();

        @Override
        public @Nullable Connection connect(String url, Properties properties) throws SQLException {
            instances.add(this);
            options = properties;
            return super.connect("jdbc:h2:mem:recorded;DB_CLOSE_DELAY=-1", new Properties());
        }
    }

    private void connectTo(String url) {
        RecordingDriver.instances.clear();
        pool.setDriverClassName(RecordingDriver.class.getName());
        pool.setJdbcUrl(url);
        afterALock(pool, false, () -> {});
    }

    /** Each instance of its driver starts all its pools. */
    @Test
    void shardingSphereGetsOneDriverAndAWarning(CapturedOutput output) {
        connectTo("jdbc:shardingsphere:classpath:shards.yml");

        assertThat(RecordingDriver.instances).hasSize(1);
        assertThat(output).containsOnlyOnce("uses ShardingSphere").contains("@LockClient");
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:mariadb:loadbalance://a.invalid/shop,      , 2000",
        "jdbc:mariadb:loadbalance://a.invalid/shop, 30000, 30000",
        "jdbc:mariadb://a.invalid/shop,,"
    })
    void failedMariaDbHostsAreAvoidedOnlyBrieflyUnlessTheApplicationSaysOtherwise(
            String url, @Nullable String own, @Nullable String expected) {
        if (own != null) {
            pool.addDataSourceProperty("deniedListTimeout", own);
        }

        connectTo(url);

        assertThat(RecordingDriver.options.getProperty("deniedListTimeout")).isEqualTo(expected);
    }
}
