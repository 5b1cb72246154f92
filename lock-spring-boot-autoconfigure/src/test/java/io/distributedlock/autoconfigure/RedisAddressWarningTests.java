package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Settings that seem to choose the server of the locks, and do not, are reported. */
@Tag("integrations")
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
class RedisAddressWarningTests {

    private static final String IGNORED = "is ignored since Spring Boot 3";

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    private final ApplicationContextRunner alone = BackendOnly.of(RedisLockAutoConfiguration.class);
    private final ApplicationContextRunner withSpringData =
            alone.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.redis.host=cache.invalid",
                "spring.redis.host=${VARIABLE_THAT_IS_NOT_SET}",
                "spring.redis.port=6380",
                "spring.redis.url=redis://:secret@localhost.invalid:6379",
                "spring.redis.sentinel.nodes=cache.invalid:26379",
                "spring.redis.cluster.nodes[0]=cache.invalid:6379"
            })
    void serverUnderThePrefixOfBoot2FailsOnlyAnApplicationWithoutAnyOther(String property, CapturedOutput output) {
        for (ApplicationContextRunner application : List.of(alone, withSpringData)) {
            ApplicationContextRunner stale = application.withPropertyValues(property);
            stale.run(context -> assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageStartingWith(property.substring(0, property.indexOf('=')) + " names a server")
                    .hasMessageContaining(IGNORED)
                    .hasMessageContaining("Set lock.redis.url, or use spring.data.redis.*")
                    .hasMessageNotContaining("secret"));

            assertUsesOurServer(stale.withPropertyValues("lock.redis.url=" + redis.uri()));
            assertUsesOurServer(stale.withUserConfiguration(Marked.class));
        }
        assertUsesOurServer(withSpringData.withPropertyValues(property, "spring.data.redis.url=" + redis.uri()));
        assertThat(output).doesNotContain("so the locks use localhost");
    }

    private static void assertUsesOurServer(ApplicationContextRunner application) {
        application.run(context ->
                assertThat(context.getBean(LockBackend.class).description()).doesNotContain("localhost:6379"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"port=6380", "database=2", "password=secret"})
    void hostUnderThePrefixOfBoot2IsRefusedBesideOtherSettingsOfSpringData(String setting) {
        ApplicationContextRunner application = withSpringData.withPropertyValues("spring.data.redis." + setting);

        application
                .withPropertyValues("spring.redis.host=cache.invalid")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("(cache.invalid)"));
        application
                .withPropertyValues("spring.redis.host=localhost", "spring.redis.port=6380")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void refusalNamesTheServer() {
        withSpringData
                .withPropertyValues("spring.redis.host=cache.invalid")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("(cache.invalid)"));
    }

    @Test
    void factoryThatIsConfiguredInAnotherWayMakesThePrefixOfBoot2Harmless() {
        ApplicationContextRunner stale = withSpringData.withPropertyValues("spring.redis.host=cache.invalid");

        stale.withPropertyValues("spring.data.redis.host=localhost")
                .run(context -> assertThat(context).hasNotFailed());
        assertUsesOurServer(stale.withBean(DataRedisConnectionDetails.class, () -> new DataRedisConnectionDetails() {
            @Override
            public Standalone getStandalone() {
                return Standalone.of("details.invalid", 6379);
            }
        }));
        assertUsesOurServer(stale.withBean(
                LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("cache.invalid", 6379)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.redis.host=localhost",
                "spring.redis.host=127.0.0.1",
                "spring.redis.host=LocalHost.",
                "spring.redis.host=0.0.0.0",
                "spring.redis.host=::1",
                "spring.redis.host=0:0:0:0:0:0:0:1",
                "spring.redis.port=6379",
                "spring.redis.url=redis://localhost:6379/0",
                "spring.redis.timeout=2s"
            })
    void localhostUnderThePrefixOfBoot2CausesAWarning(String property, CapturedOutput output) {
        withSpringData
                .withPropertyValues(property)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain(IGNORED);

        alone.withPropertyValues(property).run(context -> assertThat(context).hasNotFailed());

        assertThat(output).containsOnlyOnce(IGNORED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.redis=",
                "spring.redis=cache.invalid",
                "spring.redis.cluster=false",
                "spring.redis.cluster.nodes=",
                "spring.redis.cluster.max-redirects=3",
                "spring.redis.sentinel.master=${VARIABLE_THAT_IS_NOT_SET:}",
                "spring.redis.host=${spring.redis.host:}",
                "spring.redis.password=${spring.redis.password:}"
            })
    void shapeOfALeftoverKeyFailsNoApplication(String property) {
        for (ApplicationContextRunner application :
                List.of(alone, withSpringData, withSpringData.withPropertyValues("spring.data.redis.port=1"))) {
            application
                    .withPropertyValues(property)
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"url=redis://[::1]:1", "cluster.nodes=[::1]:1"})
    void ipv6AddressOfAFactoryHasOnePairOfBrackets(String property) {
        withSpringData
                .withPropertyValues("spring.data.redis." + property)
                .run(context -> assertThat(context.getBean(LockBackend.class).description())
                        .endsWith("[::1]:1"));
    }

    static class Marked {

        @Bean
        @LockClient
        RedisURI settings() {
            return RedisURI.create(redis.uri());
        }

        @Bean
        @LockClient
        RedisClient client(@LockClient RedisURI settings) {
            return RedisClient.create(settings);
        }

        @Bean
        @Lazy
        @LockClient
        StringRedisTemplate template() {
            throw new AssertionError("A lazy bean was created");
        }
    }

    @Test
    void markOnABeanThatNoStoreCanUseCausesAWarning(CapturedOutput output) {
        Locking.application(Marked.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(output).containsOnlyOnce("@LockClient on the bean").contains("'template' has no effect");
    }

    @Test
    @SuppressWarnings("deprecation") // applications still call setDatabase
    void factoryThatIsRestartedOnAnotherDatabaseLogsAnError(CapturedOutput output) {
        withSpringData
                .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
                .withPropertyValues("spring.data.redis.url=" + redis.uri(), "lock.wait-time=20s")
                .run(context -> {
                    LettuceConnectionFactory factory = context.getBean(LettuceConnectionFactory.class);
                    Runnable lock = () -> context.getBean(LockManager.class)
                            .acquire(LockRequest.of("order"))
                            .close();
                    lock.run();
                    factory.stop();
                    factory.start();
                    lock.run();
                    factory.setDatabase(5);
                    factory.resetConnection();
                    lock.run();
                    assertThat(output).doesNotContain("have moved");

                    factory.stop();
                    factory.start();
                    lock.run();

                    assertThat(output)
                            .containsOnlyOnce("have moved")
                            .contains("/0 to redis://", "/5,", "Set lock.redis.url");
                });
    }
}
