package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.distributedlock.spi.LockBackend;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.ReactiveRedisConnectionFactory;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import redis.clients.jedis.UnifiedJedis;

/** Checks which Redis address the locks would use, without running a server. */
@Tag("integrations")
class RedisClientKindsTests {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataRedisAutoConfiguration.class, RedisLockAutoConfiguration.class, LockAutoConfiguration.class));

    private static void assertAddress(AssertableApplicationContext context, String address) {
        assertThat(context).hasNotFailed();
        assertThat(context.getBean(LockBackend.class).description()).isEqualTo("Redis at " + address);
    }

    private static void assertRefused(AssertableApplicationContext context, String... texts) {
        assertThat(context).hasFailed();
        for (String text : texts) {
            assertThat(context).getFailure().hasStackTraceContaining(text);
        }
    }

    @Test
    void staticMasterAndReplicasFailAtStartup() {
        application
                .withPropertyValues("spring.data.redis.masterreplica.nodes=a.invalid:1,b.invalid:2")
                .run(context -> assertRefused(
                        context,
                        "The bean 'redisConnectionFactory' (LettuceConnectionFactory) does not expose which Redis"));
        application
                .withBean(
                        LettuceConnectionFactory.class,
                        () -> new LettuceConnectionFactory(new RedisStaticMasterReplicaConfiguration("a.invalid")))
                .run(context -> assertRefused(context, "to the master"));
    }

    @Test
    void clientWithoutAnAddressFailsAtStartup() {
        application
                .withBean("client", RedisClient.class, () -> RedisClient.create())
                .withClassLoader(new FilteredClassLoader("org.springframework.data"))
                .run(context -> assertRefused(context, "The bean 'client' (RedisClient) does not expose which Redis"));
    }

    @Test
    void factoryOfAnotherVendorFailsAtStartup() {
        application
                .withBean("vendor", RedisConnectionFactory.class, () -> mock(RedisConnectionFactory.class))
                .run(context -> assertRefused(context, "The bean 'vendor'", "Set lock.redis.url"));
    }

    @Test
    void jedisClientWithCustomizersFailsAtStartup() {
        application
                .withBean(
                        JedisConnectionFactory.class,
                        () -> new JedisConnectionFactory(
                                new RedisStandaloneConfiguration(),
                                JedisClientConfiguration.builder()
                                        .customizeClientConfig(_ -> {})
                                        .build()))
                .run(context -> assertRefused(context, "has a customizer"));
    }

    @Test
    void unixSocketOfTheFactoryIsUsed() {
        application
                .withBean(
                        LettuceConnectionFactory.class,
                        () -> new LettuceConnectionFactory(new RedisSocketConfiguration("/run/redis.sock")))
                .run(context -> assertAddress(context, "redis-socket:///run/redis.sock"));
    }

    @Test
    void proxyOfAFactoryIsUnwrapped() {
        application
                .withBean(RedisConnectionFactory.class, () -> {
                    ProxyFactory proxy = new ProxyFactory(new LettuceConnectionFactory("a.invalid", 1));
                    proxy.setProxyTargetClass(false);
                    return (RedisConnectionFactory) proxy.getProxy();
                })
                .run(context -> assertAddress(context, "redis://a.invalid:1"));
    }

    @Configuration(proxyBeanMethods = false)
    static class ReactiveFactory {
        @Bean
        ReactiveRedisConnectionFactory reactive() {
            return new LettuceConnectionFactory("a.invalid", 1);
        }
    }

    @Test
    void reactiveFactoryIsNotReplacedBySpringBootsDefault() {
        application
                .withUserConfiguration(ReactiveFactory.class)
                .run(context -> assertRefused(
                        context,
                        "The beans [reactive, redisConnectionFactory] could each be the client for the locks"));
    }

    /** Two connection details beans, as in a test with one container for locks and one for other data. */
    @Test
    void addressesAreNotNeededWithAClient() {
        application
                .withPropertyValues("spring.data.redis.host=a.invalid")
                .withBean("one", RedisConnectionDetails.class, () -> () -> "redis://b.invalid:1")
                .withBean("two", RedisConnectionDetails.class, () -> () -> "redis://c.invalid:1")
                .run(context -> assertAddress(context, "redis://a.invalid:6379"));
    }

    private static ApplicationContextRunner withoutSpringData() {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RedisLockAutoConfiguration.class, LockAutoConfiguration.class));
    }

    @Test
    void clientOfAnotherLibraryIsNotReplacedByLocalhost() {
        withoutSpringData()
                .withBean("other", UnifiedJedis.class, () -> mock(UnifiedJedis.class))
                .run(context -> assertRefused(context, "cannot use the beans [other]", "set lock.redis.url"));
    }

    @Test
    void configuredHostWithoutSpringDataIsNotReplacedByLocalhost() {
        withoutSpringData()
                .withPropertyValues("spring.data.redis.host=a.invalid")
                .run(context -> assertRefused(context, "spring.data.redis.* is set", "set lock.redis.url"));
    }
}
