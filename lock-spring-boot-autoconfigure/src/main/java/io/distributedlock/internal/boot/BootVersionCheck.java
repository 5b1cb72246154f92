package io.distributedlock.internal.boot;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Rejects an unsupported Spring Boot version before an auto-configuration can fail with an obscure error. */
final class BootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(BootVersion.current());
        // Fails on 3.5 without its module: health and test slices would silently be missing.
        BootConnections.current();
    }

    static void check(BootVersion version) {
        if (version.isBefore(3, 5)) {
            throw new IllegalStateException(
                    "Distributed locks support Spring Boot 3.5 and 4.0 to 4.2, but this application runs on %s."
                            .formatted(version.text()));
        }
    }
}
