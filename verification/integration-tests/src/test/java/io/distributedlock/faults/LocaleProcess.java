package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.redis.RedisFence;
import io.distributedlock.fencing.web.FencingTokenHeader;
import io.distributedlock.spi.LockBackend;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The application of {@link LocaleTests}. It checks names, notes, fences, the header and both cleanups. */
@ImportAutoConfiguration({
    AopAutoConfiguration.class,
    DataRedisAutoConfiguration.class,
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    TransactionAutoConfiguration.class,
    JdbcLockAutoConfiguration.class,
    RedisLockAutoConfiguration.class,
    LockAutoConfiguration.class,
    FencingJdbcAutoConfiguration.class
})
class LocaleProcess {

    private static final String ASCII = "\\p{ASCII}*";

    @Autowired
    LockManager locks;

    @Transactional
    @DistributedLock(name = "ITEM:#{#id}:#{#price}:#{#day}", guarantee = Guarantee.CORRECTNESS, waitTime = "1m")
    public String sell(long id, BigDecimal price, LocalDate day) {
        return locks.current().orElseThrow().name();
    }

    /** @param arguments a name for tables and keys, the URL of Redis, and those of the databases */
    @SuppressWarnings("SystemOut") // read by the test
    public static void main(String[] arguments) {
        try {
            String name = arguments[0];
            String h2 = "jdbc:h2:mem:" + name;
            checkCalls(start(name, "redis", arguments[1], h2 + "Fence"), name + "Redis");
            List<JdbcTemplate> databases = new ArrayList<>();
            for (String url : List.of(h2, arguments[2], arguments[3])) {
                ApplicationContext application = start(name, "jdbc", arguments[1], url);
                JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
                jdbc.execute(
                        "insert into locks_" + name + " (name, version, written, queue) values ('old', 1, 1, '0')");
                jdbc.execute(
                        "insert into fence_" + name + " values ('old', 1, 'old', timestamp '2000-01-01 00:00:00')");
                checkCalls(application, name + databases.size());
                assertThat(jdbc.queryForList("select queue from locks_" + name, String.class))
                        .allMatch(record -> record.matches(ASCII));
                databases.add(jdbc);
            }
            for (JdbcTemplate jdbc : databases) {
                await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                    assertThat(jdbc.queryForList("select name from locks_" + name, String.class))
                            .doesNotContain("old");
                    assertThat(jdbc.queryForList("select resource from fence_" + name, String.class))
                            .doesNotContain("old");
                });
            }
            System.out.println("Passed in " + Locale.getDefault());
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        }
    }

    private static ApplicationContext start(String name, String backend, String redis, String database) {
        return new SpringApplicationBuilder(LocaleProcess.class)
                .web(WebApplicationType.NONE)
                .properties(
                        // With tracing on the class path, Spring Boot's own log pattern fails in Arabic.
                        "logging.pattern.correlation=",
                        "spring.data.redis.url=" + redis,
                        "spring.datasource.url=" + database,
                        "lock.backend=" + backend,
                        "lock.namespace=" + name,
                        "lock.jdbc.table=locks_" + name,
                        "lock.jdbc.initialize-schema=always",
                        "lock.fencing.jdbc.table=fence_" + name,
                        "lock.fencing.jdbc.initialize-schema=always")
                .run();
    }

    private static void checkCalls(ApplicationContext application, String resource) {
        LockManager locks = application.getBean(LockManager.class);
        assertThat(application
                        .getBean(LocaleProcess.class)
                        .sell(1234567, new BigDecimal("1.5"), LocalDate.of(2027, 1, 2)))
                .isEqualTo("ITEM:1234567:1.5:2027-01-02");
        assertThat(application.getBean(LockBackend.class).description()).matches(ASCII);
        FencingToken earlier;
        try (Lease lease = locks.acquire(LockRequest.of("import"))) {
            lease.leaveNote("page 7");
            earlier = FencingToken.of(lease, 0);
            assertThat(FencingTokenHeader.format(earlier)).contains(";" + earlier.value() + ";");
        }
        RedisFence inRedis = RedisFence.builder(application.getBean(StringRedisTemplate.class))
                .build();
        try (Lease lease = locks.acquire(LockRequest.of("import"))) {
            assertThat(lease.note()).contains("page 7");
            for (BiConsumer<String, FencingToken> fence : List.<BiConsumer<String, FencingToken>>of(
                    inRedis::enter, application.getBean(Fence.class)::enter)) {
                fence.accept(resource, earlier);
                fence.accept(resource, FencingToken.of(lease, 0));
                assertThatThrownBy(() -> fence.accept(resource, earlier))
                        .hasMessageStartingWith("Stale fencing token " + earlier.value());
            }
        }
    }
}
