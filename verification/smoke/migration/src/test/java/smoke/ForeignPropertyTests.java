package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.LockProperties;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.autoconfigure.ZooKeeperLockAutoConfiguration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Properties of other libraries, which the locks read. Without an engine, no backend connects. */
class ForeignPropertyTests {

    @EnableConfigurationProperties(LockProperties.class)
    static class Settings {}

    private static ApplicationContextRunner backend(String name, String setting) {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withUserConfiguration(Settings.class)
                .withConfiguration(
                        AutoConfigurations.of(RedisLockAutoConfiguration.class, ZooKeeperLockAutoConfiguration.class))
                .withPropertyValues("lock.backend=" + name);
        if (!setting.startsWith("SPRING")) {
            return application.withPropertyValues(setting);
        }
        return application.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .replace(
                        "systemEnvironment",
                        new SystemEnvironmentPropertySource("systemEnvironment", Map.of(setting, "cache.invalid"))));
    }

    @ParameterizedTest
    @CsvSource({
        "redis, spring.redis=",
        "redis, SPRING_REDIS",
        "redis, spring.redis.cluster=false",
        "redis, spring.redis.sentinel=",
        "redis, spring.redis.password=${spring.redis.password:}",
        "redis, spring.redis.password=${NOT_SET}",
        "redis, spring.redis.url=${spring.redis.url:}",
        "redis, spring.data.redis=",
        "redis, SPRING_DATA_REDIS",
        "zookeeper, spring.cloud.zookeeper=",
        "zookeeper, SPRING_CLOUD_ZOOKEEPER"
    })
    void shapeDoesNotFailTheStartup(String name, String setting) {
        backend(name, setting).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @CsvSource({
        "redis, SPRING_REDIS_HOST, spring.redis.host names a server",
        "redis, SPRING_REDIS_SENTINEL_MASTER, spring.redis.sentinel.master names a server",
        "redis, SPRING_DATA_REDIS_HOST, spring.data.redis.* is set",
        "redis, spring.data.redis.host=${spring.data.redis.host:}, spring.data.redis.* is set",
        "zookeeper, SPRING_CLOUD_ZOOKEEPER_CONNECT_STRING, spring.cloud.zookeeper.* is set"
    })
    void anotherServerIsStillRefused(String name, String setting, String error) {
        backend(name, setting).run(context -> assertThat(context).getFailure().hasMessageContaining(error));
    }

    @ParameterizedTest
    @ValueSource(strings = {"await-termination", "await-termination-period"})
    void unresolvableSettingOfAnUnusedExecutorDoesNotFailTheStartup(String key) {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=memory", "spring.task.scheduling.shutdown.await-termination=true")
                .withPropertyValues("spring.task.scheduling.shutdown." + key + "=${NOT_SET}")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
