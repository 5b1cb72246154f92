package io.distributedlock.internal.client;

import io.distributedlock.annotation.LockClient;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Warns about {@link LockClient} on a bean of a type that no store can use. */
public final class LockClientCheck implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(LockClientCheck.class);

    private static final List<String> CLIENTS = List.of(
            "javax.sql.DataSource",
            "io.lettuce.core.AbstractRedisClient",
            "org.springframework.data.redis.connection.RedisConnectionFactory",
            "org.springframework.data.redis.connection.ReactiveRedisConnectionFactory",
            RedissonSettings.CLIENT,
            "com.mongodb.client.MongoClient",
            "org.springframework.data.mongodb.MongoDatabaseFactory",
            "org.springframework.data.mongodb.core.MongoTemplate",
            "org.apache.curator.framework.CuratorFramework",
            "io.etcd.jetcd.Client");

    private final ConfigurableListableBeanFactory beans;

    public LockClientCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = beans.getType(name, false);
            if (type != null && isMarked(name) && !isClient(type) && !isPartOfAClient(name)) {
                log.warn(
                        "@LockClient on the bean '{}' has no effect, because locks cannot use a {}."
                                + " Move it to a DataSource, a Redis connection factory, a Lettuce or Redisson client,"
                                + " a blocking MongoClient, a CuratorFramework or a jetcd Client",
                        name,
                        ClassUtils.getUserClass(type).getName());
            }
        }
    }

    private boolean isMarked(String name) {
        return beans.containsBean(name) && beans.findAnnotationOnBean(name, LockClient.class, false) != null;
    }

    /** The annotation is a qualifier, so it can also select the settings from which a marked client is built. */
    private boolean isPartOfAClient(String name) {
        return Stream.of(beans.getDependentBeans(name)).anyMatch(this::isMarked);
    }

    private boolean isClient(Class<?> type) {
        ClassLoader loader = beans.getBeanClassLoader();
        return CLIENTS.stream()
                .filter(client -> ClassUtils.isPresent(client, loader))
                .anyMatch(client -> ClassUtils.resolveClassName(client, loader).isAssignableFrom(type));
    }
}
