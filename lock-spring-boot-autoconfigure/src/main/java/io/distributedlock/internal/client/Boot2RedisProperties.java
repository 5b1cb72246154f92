package io.distributedlock.internal.client;

import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports {@code spring.redis.*}, which only Spring Boot 2 reads, when the locks go to the default address. */
final class Boot2RedisProperties {

    private static final Logger log = LoggerFactory.getLogger(Boot2RedisProperties.class);

    private static final String LOCALHOST = "(?i)(localhost|127\\.0\\.0\\.1|\\[?::1]?)";

    /** For each key with an address, the values that mean the default server. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "spring.redis.host",
            LOCALHOST,
            "spring.redis.port",
            "6379",
            "spring.redis.url",
            "rediss?://(.*@)?" + LOCALHOST + "(:6379)?([/?].*)?");

    private static final String FIX = "Set lock.redis.url, or use spring.data.redis.* with Spring Data Redis";

    private Boot2RedisProperties() {}

    /** For an application without a client. Fails if the properties name another server, and otherwise warns. */
    static void check(LockClientResolver application) {
        anotherServer(application).ifPresent(key -> {
            throw new InvalidLockConfigurationException(
                    key + " names a server, but is ignored since Spring Boot 3, so the locks would use localhost:6379",
                    FIX);
        });
        application.firstSet("spring.redis").ifPresent(group -> warn(group + ".*"));
    }

    /** For an application whose connection factory has the default address, and so has not read the properties. */
    static void warnAboutAnotherServer(LockClientResolver application) {
        anotherServer(application).ifPresent(Boot2RedisProperties::warn);
    }

    private static Optional<String> anotherServer(LockClientResolver application) {
        return DEFAULTS.keySet().stream()
                .sorted()
                .filter(key -> application
                        .value(key)
                        .filter(value -> !value.matches(DEFAULTS.get(key)))
                        .isPresent())
                .findFirst()
                .or(() -> application.firstSet("spring.redis.sentinel", "spring.redis.cluster"));
    }

    private static void warn(String key) {
        log.warn("{} is ignored since Spring Boot 3, so the locks use localhost:6379. {}", key, FIX);
    }
}
