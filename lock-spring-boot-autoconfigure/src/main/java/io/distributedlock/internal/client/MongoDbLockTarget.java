package io.distributedlock.internal.client;

import com.mongodb.client.MongoClient;
import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * The client and the database for locks in MongoDB. The client is always one of the application's, so its TLS settings
 * and credentials apply.
 *
 * <p>A client bean takes precedence over Spring Data's beans, even if they use another server or database: locks,
 * tokens and job records must stay where they are when the application adds a factory or template for other data.
 * {@link MongoDbMismatchWarning} reports the difference.
 *
 * @param setting the property or bean with the address, for messages
 */
public record MongoDbLockTarget(MongoClient client, String database, String setting) {

    /** The name of Spring Boot's client bean. */
    public static final String BOOT_CLIENT = "mongo";

    static final String DECLARE_A_CLIENT = "Declare a com.mongodb.client.MongoClient with the application's settings"
            + " as a bean with @LockClient, and set lock.mongodb.database";

    /**
     * Chooses the client and the database.
     *
     * @param database the value of {@code lock.mongodb.database}
     * @param bootDatabase the database that Spring Boot's properties name
     * @param uriKey Spring Boot's property for the address
     */
    public static MongoDbLockTarget find(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            @Nullable String database,
            Supplier<String> bootDatabase,
            String uriKey) {
        LockClientResolver resolver = new LockClientResolver(beans, environment, null);
        Optional<String> client = resolver.findPermanent(MongoClient.class);
        if (client.isPresent()) {
            String name = client.get();
            BootMongoProperties.checkAddress(name, beans, environment);
            return new MongoDbLockTarget(
                    beans.getBean(name, MongoClient.class),
                    Objects.requireNonNullElseGet(database, bootDatabase),
                    name.equals(BOOT_CLIENT) ? uriKey : "the MongoClient '" + name + "'");
        }
        for (Class<?> type : SpringDataMongo.BLOCKING.types(beans.getBeanClassLoader())) {
            Optional<String> name = resolver.findPermanent(type);
            if (name.isPresent()) {
                return ofSpringData(name.get(), beans.getBean(name.get()), database);
            }
        }
        if (resolver.has("com.mongodb.reactivestreams.client.MongoClient")
                || SpringDataMongo.REACTIVE.types(beans.getBeanClassLoader()).stream()
                        .anyMatch(type -> resolver.has(type.getName()))) {
            throw new InvalidLockConfigurationException(
                    "lock.backend=mongodb needs a blocking MongoClient, but the application has only a reactive one",
                    DECLARE_A_CLIENT);
        }
        throw new InvalidLockConfigurationException(
                "lock.backend=mongodb needs a MongoClient, but the application has none",
                "Let Spring Boot create it from %s, or define one with @LockClient".formatted(uriKey));
    }

    private static MongoDbLockTarget ofSpringData(String name, Object bean, @Nullable String database) {
        SpringDataMongo.Connection connection =
                SpringDataMongo.BLOCKING.read(bean).orElse(null);
        if (connection == null || !connection.fixed() || !(connection.client() instanceof MongoClient client)) {
            throw new InvalidLockConfigurationException(
                    ("The locks cannot use the bean '%s': only a plain SimpleMongoClientDatabaseFactory is known"
                                    + " to use the same server and database for every call")
                            .formatted(name),
                    DECLARE_A_CLIENT);
        }
        return new MongoDbLockTarget(
                client,
                Objects.requireNonNullElse(database, connection.database()),
                "the MongoClient of the bean '" + name + "'");
    }
}
