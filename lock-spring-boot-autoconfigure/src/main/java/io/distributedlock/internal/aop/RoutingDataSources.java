package io.distributedlock.internal.aop;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ReflectionUtils;

/** Asks Spring's routing {@code DataSource} for its choice, without taking a connection. */
final class RoutingDataSources {

    private static final Method CURRENT_TARGET = Objects.requireNonNull(
            ReflectionUtils.findMethod(AbstractRoutingDataSource.class, "determineTargetDataSource"));

    static {
        ReflectionUtils.makeAccessible(CURRENT_TARGET);
    }

    private RoutingDataSources() {}

    /** Returns the router that a bean is or wraps, if any. */
    static @Nullable Object behind(@Nullable Object bean) {
        if (!(bean instanceof DataSource)) {
            return null;
        }
        Object target = AopProxyUtils.getSingletonTarget(bean);
        if (target != null) {
            return behind(target);
        }
        return switch (bean) {
            case DelegatingDataSource wrapper -> behind(wrapper.getTargetDataSource());
            case AbstractRoutingDataSource router -> router;
            default -> null;
        };
    }

    /** Returns the database that a router would choose, through any further routers. */
    static Optional<Object> currentTarget(Object router) {
        Object target = ReflectionUtils.invokeMethod(CURRENT_TARGET, router);
        Object next = behind(target);
        return next == null ? Optional.ofNullable(target) : currentTarget(next);
    }
}
