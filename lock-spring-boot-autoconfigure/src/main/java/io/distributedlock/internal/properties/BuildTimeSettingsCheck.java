package io.distributedlock.internal.properties;

import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Reports settings that differ from those with which an application was processed ahead of time. They select beans, so
 * they no longer have an effect. The beans of the auto-configurations show what the build has selected.
 */
record BuildTimeSettingsCheck(ConfigurableListableBeanFactory beans, Binder binder) {

    private static final Logger log = LoggerFactory.getLogger(LockPropertiesCheck.class);

    private static final String REBUILD = "Build it with the settings and profiles that it runs with";

    /** @param backends the valid values of {@code lock.backend} */
    void check(List<String> backends) {
        if (!has("InMemoryLockAutoConfiguration")) {
            return; // a test slice, which lacks auto-configurations whatever its settings are
        }
        String enabled = setting("lock.enabled");
        String backend = setting("lock.backend");
        if (has("InMemoryLockAutoConfiguration$SwitchedOff")) {
            if (!enabled.equals("false")) {
                report("lock.enabled=false", describe("lock.enabled", enabled), enabled.equals("true"));
            }
        } else if (enabled.equals("false")) {
            report("locks enabled", "lock.enabled=false", false);
        } else {
            builtBackend(backends)
                    .filter(built -> !built.equals(backend.isEmpty() ? "redis" : backend))
                    .ifPresent(built -> report(
                            "lock.backend=" + built,
                            describe("lock.backend", backend),
                            built.equals("memory") && !backend.isEmpty()));
        }
        List<String> roles = binder.bind("lock.election.roles", Bindable.listOf(String.class))
                .orElse(List.of());
        if (has("LeaderElectionAutoConfiguration") == roles.isEmpty()) {
            String built = roles.isEmpty() ? "a leader election" : "no leader election";
            report(built, describe("lock.election.roles", String.join(",", roles)), false);
        }
    }

    /** Empty if the application has its own backend or manager. */
    private Optional<String> builtBackend(List<String> backends) {
        return backends.stream()
                .filter(backend -> backend.equals("memory")
                        ? has("InMemoryLockAutoConfiguration$InMemory")
                                && Stream.of(beans.getBeanDefinitionNames())
                                        .anyMatch(name -> name.endsWith("distributedLockBackend"))
                        : has(backend.replace("-", "") + "LockAutoConfiguration"))
                .findFirst();
    }

    /** Compares classes, because the application may have its own generator of bean names. */
    private boolean has(String configuration) {
        return Stream.of(beans.getBeanDefinitionNames())
                .map(name -> beans.getBeanDefinition(name).getBeanClassName())
                .anyMatch(("io.distributedlock.autoconfigure." + configuration)::equalsIgnoreCase);
    }

    private String setting(String key) {
        return binder.bind(key, String.class).orElse("").toLowerCase(Locale.ROOT);
    }

    private static String describe(String key, String value) {
        return value.isEmpty() ? "no " + key : key + "=" + value;
    }

    /** @param isUnsafe whether the user has asked for locks in a store, and would get those of one JVM */
    private static void report(String built, String now, boolean isUnsafe) {
        String problem = "The application runs with %s, but was processed ahead of time with %s, which still applies"
                .formatted(now, built);
        if (isUnsafe) {
            throw new InvalidLockConfigurationException(
                    problem + ". Its locks would not exclude other instances", REBUILD);
        }
        log.warn("{}. {}", problem, REBUILD);
    }
}
