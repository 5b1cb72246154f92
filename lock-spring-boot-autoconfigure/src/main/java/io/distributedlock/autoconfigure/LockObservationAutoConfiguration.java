package io.distributedlock.autoconfigure;

import io.distributedlock.LockManager;
import io.distributedlock.observe.DefaultLockObservationConvention;
import io.distributedlock.observe.LockObservation;
import io.distributedlock.observe.LockObservationConvention;
import io.distributedlock.observe.internal.LockObservations;
import io.distributedlock.observe.internal.LockSpanHandler;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/** Configures spans for waiting for and holding a lock, in applications with Micrometer Tracing. */
@AutoConfiguration(
        after = LockAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.tracing.MicrometerTracingAutoConfiguration",
            "org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration"
        })
@ConditionalOnClass({Tracer.class, ObservationRegistry.class})
@ConditionalOnBean({LockManager.class, ObservationRegistry.class, Tracer.class})
public final class LockObservationAutoConfiguration {

    /**
     * Resolves its dependencies lazily: a manager needs its listeners first, and creating the registry runs other
     * beans' code.
     */
    @Bean
    @ConditionalOnMissingBean
    LockObservations distributedLockObservations(
            ObjectProvider<ObservationRegistry> registry,
            ObjectProvider<Tracer> tracer,
            ObjectProvider<LockObservationConvention> convention,
            ObjectProvider<EngineConnector> connectors,
            ConfigurableListableBeanFactory beans) {
        EngineConnector connector = connectors.getIfAvailable();
        StartupLookups lookups = connector == null ? StartupLookups.unrestricted(beans) : connector.lookups();
        return new LockObservations(
                lookups.once(ObservationRegistry.class, registry::getObject, () -> ObservationRegistry.NOOP),
                lookups.once(Tracer.class, tracer::getObject, () -> Tracer.NOOP),
                lookups.once(
                        LockObservationConvention.class,
                        () -> convention.getIfAvailable(DefaultLockObservationConvention::new),
                        DefaultLockObservationConvention::new));
    }

    /** Ordered before Micrometer's default tracing handler, which accepts every observation. */
    @Bean
    @ConditionalOnMissingBean
    @Order(0)
    LockSpanHandler distributedLockSpanHandler(Tracer tracer) {
        return new LockSpanHandler(tracer);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterFilter.class)
    static class MetersConfiguration {

        /**
         * Drops the timers that Spring Boot derives from the observations: they would duplicate {@code lock.acquire}
         * and {@code lock.hold}.
         */
        @Bean
        MeterFilter distributedLockObservationMeters() {
            Set<String> names = Arrays.stream(LockObservation.values())
                    .flatMap(kind -> Stream.of(kind.getName(), kind.getName() + ".active"))
                    .collect(Collectors.toSet());
            return MeterFilter.deny(meter -> names.contains(meter.getName()));
        }
    }
}
