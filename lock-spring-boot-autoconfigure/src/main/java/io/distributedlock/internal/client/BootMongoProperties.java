package io.distributedlock.internal.client;

import io.distributedlock.internal.boot.BootConnections;
import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.core.env.Environment;

/** Spring Boot's settings for MongoDB: {@code spring.mongodb.*}, or {@code spring.data.mongodb.*} on 3.5. */
public final class BootMongoProperties {

    /** Spring Boot's default. */
    private static final String DEFAULT_DATABASE = "test";

    private BootMongoProperties() {}

    /** Returns the full key of a property such as {@code uri}. */
    public static String key(String name) {
        return BootConnections.current().mongoPrefix() + "." + name;
    }

    /** Returns the database that Spring Boot would give to Spring Data. */
    public static String database(BeanFactory beans, Environment environment) {
        String inUri = BootConnections.current().mongoDatabase(beans);
        return environment.getProperty(key("database"), inUri == null ? DEFAULT_DATABASE : inUri);
    }

    /**
     * Fails if Spring Boot 3.5 has created its client for the default address, because the address is set under the
     * keys of Boot 4. Each instance would lock in its own MongoDB.
     *
     * @param client the name of the client bean that locks use
     */
    static void checkAddress(String client, BeanFactory beans, Environment environment) {
        if (!client.equals("mongo") || !hasDefaultAddress(beans, environment)) {
            return;
        }
        for (String name : List.of("uri", "host")) {
            if (environment.containsProperty("spring.mongodb." + name)) {
                throw new InvalidLockConfigurationException(
                        "spring.mongodb.%s is set, but Spring Boot 3.5 does not read it, so locks would go to localhost"
                                .formatted(name),
                        "Set %s instead".formatted(key(name)));
            }
        }
    }

    /** Whether Spring Boot's client uses its default address, because none is configured. */
    static boolean hasDefaultAddress(BeanFactory beans, Environment environment) {
        // Boot's bean for the properties has this name. Other connection details replace it.
        return beans.containsBean("mongoConnectionDetails")
                && !environment.containsProperty(key("uri"))
                && !environment.containsProperty(key("host"))
                && !environment.containsProperty(key("port"));
    }

    /** Matches if Spring Boot's support for MongoDB is on the classpath. */
    public static final class OnClasspath extends AnyNestedCondition {

        OnClasspath() {
            super(ConfigurationPhase.PARSE_CONFIGURATION);
        }

        @ConditionalOnClass(name = "org.springframework.boot.autoconfigure.mongo.MongoConnectionDetails")
        static final class Boot3 {}

        @ConditionalOnClass(name = "org.springframework.boot.mongodb.autoconfigure.MongoConnectionDetails")
        static final class Boot4 {}
    }
}
