package io.distributedlock.internal.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Reads Spring Boot's connection details for MongoDB, whose type and properties are named differently in 3.5 and 4.
 */
public interface BootConnections {

    /**
     * Returns the reader for the running version. The one for 3.5 is listed in the {@code spring.factories} of its
     * module.
     */
    static BootConnections current() {
        BootVersion version = BootVersion.current();
        if (!version.isBefore(4, 0)) {
            return new Boot4Connections();
        }
        return SpringFactoriesLoader.loadFactories(BootConnections.class, BootConnections.class.getClassLoader())
                .stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "Distributed locks on Spring Boot %s need the dependency io.distributedlock:lock-spring-boot3."
                                .formatted(version.text())));
    }

    /**
     * Returns the database in the {@code MongoConnectionDetails} bean, if there is exactly one and it names a database.
     */
    @Nullable
    String mongoDatabase(BeanFactory beans);

    /** Returns the prefix of the properties that configure the MongoDB client. */
    String mongoPrefix();
}
