package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.LettuceClientConfigurationBuilderCustomizer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Uses in-memory locks, since the starter includes Lettuce with any backend. Nothing connects to Redis. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("Captures the output")
@Tag("integrations")
class JedisWarningTests {

    private static final String FIX = "spring.data.redis.client-type=jedis";

    private final ApplicationContextRunner withoutRedis = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=memory");

    private final ApplicationContextRunner application =
            withoutRedis.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class));

    private static void assertNoWarning(ApplicationContextRunner configured, CapturedOutput output) {
        configured.run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain(FIX);
    }

    @Test
    void switchToLettuceIsReported(CapturedOutput output) {
        application.run(context -> assertThat(context).hasSingleBean(LettuceConnectionFactory.class));
        assertThat(output.getOut()).containsOnlyOnce(FIX);
    }

    record NeedsJedis(JedisConnectionFactory factory) {}

    @Test
    void warningPrecedesTheFailureOfABeanThatNeedsJedis(CapturedOutput output) {
        application
                .withBean(NeedsJedis.class)
                .run(context -> assertThat(context).hasFailed());
        assertThat(output).contains(FIX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client-type=jedis", "client-type=lettuce", "lettuce.shutdown-timeout=1ms"})
    void clientThatPropertiesChooseIsNotReported(String property, CapturedOutput output) {
        assertNoWarning(application.withPropertyValues("spring.data.redis." + property), output);
    }

    @Test
    void customizedLettuceIsNotReported(CapturedOutput output) {
        assertNoWarning(application.withBean(LettuceClientConfigurationBuilderCustomizer.class, () -> _ -> {}), output);
    }

    @Test
    void factoryOfTheApplicationIsNotReported(CapturedOutput output) {
        assertNoWarning(
                application.withBean(
                        "redisConnectionFactory", LettuceConnectionFactory.class, () -> new LettuceConnectionFactory()),
                output);
    }

    @Test
    void applicationWithoutJedisIsNotReported(CapturedOutput output) {
        assertNoWarning(application.withClassLoader(new FilteredClassLoader("redis.clients")), output);
    }

    @Test
    void jedisWithoutSpringDataIsNotReported(CapturedOutput output) {
        assertNoWarning(withoutRedis, output);
    }
}
