package io.distributedlock.autoconfigure;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * An application that has a store's backend, but no engine that would connect to it. It is for tests of addresses at
 * which the developer may have a server, such as the default one.
 */
@EnableConfigurationProperties(LockProperties.class)
final class BackendOnly {

    static ApplicationContextRunner of(Class<?> autoConfiguration) {
        return new ApplicationContextRunner()
                .withUserConfiguration(BackendOnly.class)
                .withConfiguration(AutoConfigurations.of(autoConfiguration));
    }
}
