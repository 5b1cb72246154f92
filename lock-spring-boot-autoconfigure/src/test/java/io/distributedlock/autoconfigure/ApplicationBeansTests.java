package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockListener;
import io.distributedlock.Locking;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.engine.LockEngineBuilder;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.observe.internal.LeaseEventPublisher;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

/** The starter's beans do not change how the application's own beans are created and injected. */
class ApplicationBeansTests {

    /** Spring has to create it to learn the type of its product. */
    static class ClientFactory implements FactoryBean<Object> {

        @Override
        public Object getObject() {
            return "client";
        }

        @Override
        public Class<?> getObjectType() {
            return String.class;
        }
    }

    @EnableScheduling
    static class Scheduling {}

    @Test
    void factoryBeanOfUnknownTypeIsCreatedAfterAllPostProcessors() {
        AtomicInteger postProcessors = new AtomicInteger();

        Locking.application(Scheduling.class)
                .withInitializer(context -> {
                    ConfigurableListableBeanFactory beans = context.getBeanFactory();
                    RootBeanDefinition factory = new RootBeanDefinition(ClientFactory.class, () -> {
                        postProcessors.set(beans.getBeanPostProcessorCount());
                        return new ClientFactory();
                    });
                    ((BeanDefinitionRegistry) beans).registerBeanDefinition("client", factory);
                })
                .run(context -> assertThat(postProcessors)
                        .hasValue(context.getBeanFactory().getBeanPostProcessorCount()));
    }

    static class InjectsItsPublisher {

        @Bean
        LeaseEventPublisher leaseEvents(ApplicationEventPublisher events) {
            return new LeaseEventPublisher(events);
        }

        @Bean
        LockEngine locks(LeaseEventPublisher publisher) {
            return LockEngine.builder(new InMemoryLockBackend())
                    .listener(publisher)
                    .build();
        }
    }

    static class InjectsItsListener {

        @Bean
        LockListener audit() {
            return new LockListener() {};
        }

        @Bean
        LockEngine locks(LockListener listener) {
            return LockEngine.builder(new InMemoryLockBackend())
                    .listener(listener)
                    .build();
        }
    }

    static class InjectsAnOptionalListener {

        @Bean
        LockEngine locks(ObjectProvider<LockListener> listener) {
            LockEngineBuilder builder = LockEngine.builder(new InMemoryLockBackend());
            listener.ifAvailable(builder::listener);
            return builder.build();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {InjectsItsPublisher.class, InjectsItsListener.class, InjectsAnOptionalListener.class})
    void ownEngineCanInjectAListenerByType(Class<?> application) {
        Locking.application(application).run(context -> assertThat(context).hasSingleBean(LeaseEventPublisher.class));
    }

    @Test
    void ownListenerIsPreferredToOurs() {
        Locking.application(InjectsItsListener.class)
                .run(context -> assertThat(context.getBean(LockListener.class)).isSameAs(context.getBean("audit")));
    }
}
