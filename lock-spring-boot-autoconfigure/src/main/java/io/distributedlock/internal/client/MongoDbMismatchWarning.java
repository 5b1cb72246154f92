package io.distributedlock.internal.client;

import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterSettings;
import io.distributedlock.internal.client.SpringDataMongo.Connection;
import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * Warns if the locks use a different client or database than Spring Data without being configured to, and fails if that
 * client is Spring Boot's unconfigured one. Reads only beans that exist already, so it causes no dependency cycle.
 */
public final class MongoDbMismatchWarning implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(MongoDbMismatchWarning.class);

    /** The name of Spring Boot's bean, which has the same settings as its blocking client. */
    private static final String BOOT_REACTIVE_CLIENT = "reactiveStreamsMongoClient";

    /** The defaults of Spring Boot and of the driver. */
    private static final List<ServerAddress> DEFAULT_ADDRESSES =
            List.of(new ServerAddress("localhost"), new ServerAddress());

    private static final String MOVING = "Instances with locks in different places do not exclude each other:"
            + " stop all instances before you move the locks";

    private final MongoDbLockTarget locks;
    private final boolean databaseIsSet;
    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;

    public MongoDbMismatchWarning(
            MongoDbLockTarget locks,
            boolean databaseIsSet,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        this.locks = locks;
        this.databaseIsSet = databaseIsSet;
        this.beans = beans;
        this.environment = environment;
    }

    private record User(String bean, Connection connection, boolean sharesSettings) {}

    @Override
    public void afterSingletonsInstantiated() {
        // Blocking and reactive beans must both match: Spring Boot adds whichever the application has not defined.
        List<List<User>> kinds = Stream.of(SpringDataMongo.values())
                .map(this::users)
                .filter(users -> !users.isEmpty())
                .toList();
        Optional<User> otherClient = kinds.stream()
                .filter(users -> users.stream().noneMatch(User::sharesSettings))
                .map(users -> users.getFirst())
                .findFirst();
        if (otherClient.isPresent() && !isClientMarked()) {
            refuseDefaultAddress(otherClient.get());
            log.warn(
                    "Locks connect to {} as configured by {}, but the bean '{}' has another client,"
                            + " whose address, TLS settings and credentials do not apply to them."
                            + " {} (now '{}'; the bean uses '{}'). {}",
                    locks.client().getClusterDescription().getClusterSettings().getHosts(),
                    locks.setting(),
                    otherClient.get().bean(),
                    MongoDbLockTarget.DECLARE_A_CLIENT,
                    locks.database(),
                    otherClient.get().connection().database(),
                    MOVING);
        } else if (!databaseIsSet) {
            kinds.stream()
                    .filter(users -> users.stream().noneMatch(this::sharesDatabase))
                    .findFirst()
                    .ifPresent(users -> warnAboutDatabase(users.getFirst()));
        }
    }

    private void refuseDefaultAddress(User user) {
        // A customizer or a MongoClientSettings bean can give Spring Boot's client an address without any property.
        ClusterSettings cluster = locks.client().getClusterDescription().getClusterSettings();
        if (locks.client().equals(beans.getSingleton(MongoDbLockTarget.BOOT_CLIENT))
                && BootMongoProperties.hasDefaultAddress(beans, environment)
                && cluster.getSrvHost() == null
                && DEFAULT_ADDRESSES.containsAll(cluster.getHosts())) {
            throw new InvalidLockConfigurationException(
                    ("Locks would go to MongoDB on localhost, because %s is not set,"
                                    + " but the bean '%s' has another client")
                            .formatted(locks.setting(), user.bean()),
                    MongoDbLockTarget.DECLARE_A_CLIENT);
        }
    }

    private void warnAboutDatabase(User user) {
        log.warn(
                "Locks are kept in the MongoDB database '{}', but the bean '{}' uses '{}'. Set lock.mongodb.database={}"
                        + " to move them there, or lock.mongodb.database={} to keep them. {}",
                locks.database(),
                user.bean(),
                user.connection().database(),
                user.connection().database(),
                locks.database(),
                MOVING);
    }

    private boolean sharesDatabase(User user) {
        return user.connection().database().equals(locks.database());
    }

    private boolean isClientMarked() {
        return new LockClientResolver(beans, environment, null)
                .findMarked(MongoClient.class)
                .isPresent();
    }

    /** Returns the templates, or else the factories: Spring Boot's factory may be unused next to a custom template. */
    private List<User> users(SpringDataMongo kind) {
        List<Class<?>> types = new ArrayList<>(kind.types(beans.getBeanClassLoader()));
        Collections.reverse(types);
        return types.stream()
                .map(type -> Stream.of(beans.getBeanNamesForType(type, false, false))
                        .filter(beans::containsSingleton)
                        .flatMap(name -> kind.read(beans.getBean(name)).stream()
                                .map(connection -> new User(name, connection, sharesSettings(connection.client()))))
                        .toList())
                .filter(users -> !users.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private boolean sharesSettings(Object client) {
        return client.equals(locks.client())
                || (client.equals(beans.getSingleton(BOOT_REACTIVE_CLIENT))
                        && locks.client().equals(beans.getSingleton(MongoDbLockTarget.BOOT_CLIENT)));
    }
}
