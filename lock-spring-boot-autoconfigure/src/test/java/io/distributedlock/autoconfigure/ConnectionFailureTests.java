package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.redis.internal.connection.LazyClient;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The call's exception, the log and the health details all name the wrong setting. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("Captures the output")
@Tag("stores")
class ConnectionFailureTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    JdbcLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    LockHealthContributorAutoConfiguration.class));

    /**
     * Retries with a new application: on a busy machine, Lettuce may report a rejected login as a closed connection.
     */
    private void assertNamed(CapturedOutput output, String remedy, String... properties) {
        await().pollInSameThread()
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertNamedInOneRun(output, remedy, properties));
    }

    private void assertNamedInOneRun(CapturedOutput output, String remedy, String... properties) {
        application.withPropertyValues(properties).run(context -> {
            assertThat(context).hasNotFailed();
            LockManager locks = context.getBean(LockManager.class);
            assertThat(catchThrowable(() -> locks.acquire(LockRequest.of("a"))))
                    .isInstanceOfSatisfying(
                            LockBackendException.class,
                            failure -> assertThat(failure.isOutage()).isFalse())
                    .message()
                    .endsWith(remedy);
            assertThat(context.getBean("lockHealthContributor", HealthIndicator.class)
                            .health()
                            .getDetails()
                            .get("error"))
                    .asString()
                    .endsWith(remedy);
            assertThat(output.getOut().lines())
                    .anyMatch(line -> line.contains("acquiring locks fails") && line.endsWith(remedy));
        });
    }

    @Test
    void databaseOfRedisThatDoesNotExist(CapturedOutput output) {
        assertNamed(output, "Correct lock.redis.url", "lock.redis.url=" + redis.uri() + "/99");
    }

    @Test
    void wrongPasswordOfRedis(CapturedOutput output) {
        RedisClient client = RedisClient.create(redis.uri());
        try {
            var administrator = client.connect().sync();
            administrator.configSet("requirepass", "right");
            try {
                assertNamed(
                        output,
                        "Correct lock.redis.url",
                        "lock.redis.url=" + redis.uri().replace("//", "//:wrong@"));
            } finally {
                administrator.configSet("requirepass", "");
            }
        } finally {
            LazyClient.shutDown(client);
        }
    }

    @Test
    void userThatADatabaseDoesNotKnow(CapturedOutput output) {
        assertNamed(
                output,
                "Correct spring.datasource (url, username, password)",
                "lock.backend=jdbc",
                "spring.datasource.url=" + postgres.url().replaceAll("user=\\w+", "user=nobody"));
    }

    @Test
    void databaseThatDoesNotExist(CapturedOutput output) {
        assertNamed(
                output,
                "Correct spring.datasource (url, username, password)",
                "lock.backend=jdbc",
                "spring.datasource.url=" + postgres.url().replaceAll("/\\w+\\?", "/missing?"));
    }

    /** The application did not choose Redis; it is only the default backend. */
    @Test
    void applicationWithADatabaseButNoRedisIsToldHowToUseIt(CapturedOutput output) {
        String another = "To keep locks in the application's database instead, set lock.backend=jdbc";
        application
                .withBean("noRedisHere", RedisConnectionDetails.class, () -> () -> "redis://127.0.0.1:1")
                .withPropertyValues("spring.datasource.url=jdbc:h2:mem:shop")
                .run(_ -> await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(() -> assertThat(output.getOut())
                                .contains("Start the server, or correct lock.redis.url. " + another)));
    }

    @Test
    void tlsOnOnlyOneSideOfRedis(@TempDir Path directory) throws Exception {
        try (TlsProxy encrypted = new TlsProxy(redis.uri(), directory.resolve("keys.p12"))) {
            for (String url : List.of(
                    encrypted.url().replace("https:", "redis:"), redis.uri().replace("redis:", "rediss:"))) {
                application.withPropertyValues("lock.redis.url=" + url).run(context -> {
                    assertThat(catchThrowable(
                                    () -> context.getBean(LockManager.class).acquire(LockRequest.of("a"))))
                            .hasMessageEndingWith("TLS of lock.redis.url");
                    assertThat(context.getBean("lockHealthContributor", HealthIndicator.class)
                                    .health()
                                    .getStatus()
                                    .getCode())
                            .isEqualTo("DOWN");
                });
            }
        }
    }
}
