package io.distributedlock.internal.advice;

import io.distributedlock.internal.proxy.EarlyProxies;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Registers {@link EarlyProxies} and its restorer. They are not {@code @Bean} methods, because the restorer must be
 * defined after the post-processors of all configuration classes, and after the one for jobs.
 */
public final class EarlyProxyInstaller implements BeanDefinitionRegistryPostProcessor {

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (registry.containsBeanDefinition(EarlyProxies.BEAN)) {
            return; // generated ahead of time
        }
        registry.registerBeanDefinition(EarlyProxies.BEAN, infrastructure(EarlyProxies.class));
        RootBeanDefinition restorer = infrastructure(EarlyProxies.Restorer.class);
        restorer.getConstructorArgumentValues().addIndexedArgumentValue(0, new RuntimeBeanReference(EarlyProxies.BEAN));
        registry.registerBeanDefinition("distributedLockEarlyProxyRestorer", restorer);
    }

    private static RootBeanDefinition infrastructure(Class<?> type) {
        RootBeanDefinition definition = new RootBeanDefinition(type);
        definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);

        return definition;
    }
}
