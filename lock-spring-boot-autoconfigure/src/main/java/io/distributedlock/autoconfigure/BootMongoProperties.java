package io.distributedlock.autoconfigure;

import io.distributedlock.internal.boot.BootConnections;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.core.env.Environment;

/** Spring Boot's settings for MongoDB: {@code spring.mongodb.*}, or {@code spring.data.mongodb.*} on 3.5. */
final class BootMongoProperties {

    /** Of Spring Boot. */
    private static final String DEFAULT_DATABASE = "test";

    private BootMongoProperties() {}

    /** Returns the full key of a property such as {@code uri}. */
    static String key(String name) {
        return BootConnections.current().mongoPrefix() + "." + name;
    }

    /** Returns the database that Spring Boot would give to Spring Data. */
    static String database(BeanFactory beans, Environment environment) {
        String inUri = BootConnections.current().mongoDatabase(beans);
        return environment.getProperty(key("database"), inUri == null ? DEFAULT_DATABASE : inUri);
    }

    /** Matches if Spring Boot's support for MongoDB is on the classpath. */
    static final class OnClasspath extends AnyNestedCondition {

        OnClasspath() {
            super(ConfigurationPhase.PARSE_CONFIGURATION);
        }

        @ConditionalOnClass(name = "org.springframework.boot.autoconfigure.mongo.MongoConnectionDetails")
        static final class Boot3 {}

        @ConditionalOnClass(name = "org.springframework.boot.mongodb.autoconfigure.MongoConnectionDetails")
        static final class Boot4 {}
    }
}
