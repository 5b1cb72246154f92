package io.distributedlock.internal.client;

import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Detects that Spring Boot chose Lettuce for an application that would use Jedis without the starter. Reads only bean
 * definitions, so that the warning precedes the failure of a bean that needs a {@code JedisConnectionFactory}.
 */
public final class JedisWarning {

    private static final String FACTORY = "redisConnectionFactory";

    /** The package of this class differs between versions of Spring Boot. */
    private static final String BOOTS_LETTUCE = "org\\.springframework\\.boot\\..*\\.LettuceConnectionConfiguration";

    private JedisWarning() {}

    /** Returns the warning, unless the application has chosen its client. */
    public static Optional<String> find(ConfigurableListableBeanFactory beans, Environment environment) {
        String configuration = beans.containsBeanDefinition(FACTORY)
                ? beans.getBeanDefinition(FACTORY).getFactoryBeanName()
                : null;
        if (configuration == null
                || !configuration.matches(BOOTS_LETTUCE)
                || environment.containsProperty("spring.data.redis.client-type")
                || !hasJedis(beans)) {
            return Optional.empty();
        }
        boolean configuresLettuce = LockClientResolver.hasKeys(environment, "spring.data.redis.lettuce")
                || hasLettuceCustomizer(beans, ClassUtils.getPackageName(configuration));
        if (configuresLettuce && !LockClientResolver.hasKeys(environment, "spring.data.redis.jedis")) {
            return Optional.empty();
        }
        return Optional.of("The application's RedisConnectionFactory uses Lettuce although Jedis is on the classpath:"
                + " the lock starter brings Lettuce, and Spring Boot prefers it."
                + " Properties and customizers for Jedis have no effect. To keep Jedis,"
                + " set spring.data.redis.client-type=jedis. To use Lettuce without this warning, set it to lettuce");
    }

    /** Spring Boot needs both classes to configure Jedis. */
    private static boolean hasJedis(ConfigurableListableBeanFactory beans) {
        return Stream.of("redis.clients.jedis.Jedis", "org.apache.commons.pool2.impl.GenericObjectPool")
                .allMatch(name -> ClassUtils.isPresent(name, beans.getBeanClassLoader()));
    }

    private static boolean hasLettuceCustomizer(ConfigurableListableBeanFactory beans, String bootsPackage) {
        ClassLoader loader = beans.getBeanClassLoader();
        return Stream.of(".LettuceClientConfigurationBuilderCustomizer", ".LettuceClientOptionsBuilderCustomizer")
                .map(bootsPackage::concat)
                .filter(name -> ClassUtils.isPresent(name, loader))
                .map(name -> ClassUtils.resolveClassName(name, loader))
                .anyMatch(type -> beans.getBeanNamesForType(type, true, false).length > 0);
    }
}
