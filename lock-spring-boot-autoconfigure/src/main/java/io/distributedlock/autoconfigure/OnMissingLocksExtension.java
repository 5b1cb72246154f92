package io.distributedlock.autoconfigure;

import io.distributedlock.actuate.LocksEndpoint;
import java.lang.annotation.Annotation;
import java.util.Arrays;
import java.util.Objects;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.endpoint.jmx.annotation.EndpointJmxExtension;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches unless the application extends the endpoint itself: Spring Boot allows one extension per technology. */
abstract class OnMissingLocksExtension implements ConfigurationCondition {

    private final Class<? extends Annotation> extension;

    OnMissingLocksExtension(Class<? extends Annotation> extension) {
        this.extension = extension;
    }

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
        return Arrays.stream(beans.getBeanNamesForType(Object.class, true, false))
                .map(name -> AnnotationUtils.getValue(beans.findAnnotationOnBean(name, extension, false), "endpoint"))
                .noneMatch(LocksEndpoint.class::equals);
    }

    static final class Web extends OnMissingLocksExtension {

        Web() {
            super(EndpointWebExtension.class);
        }
    }

    static final class Jmx extends OnMissingLocksExtension {

        Jmx() {
            super(EndpointJmxExtension.class);
        }
    }
}
