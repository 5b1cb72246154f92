package io.distributedlock.autoconfigure;

import io.distributedlock.internal.properties.ListValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Converts {@link ListValues} before the conditions of the auto-configurations read them. */
final class ListValuesInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        new ListValues(context.getEnvironment(), LockProperties.keys()).convert();
    }
}
