package io.distributedlock.internal.jpa;

import java.util.Optional;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/** Asks Hibernate which tenant a new session of this thread would have. */
public final class TenantResolver {

    private TenantResolver() {}

    public static boolean mayBeIn(Object bean) {
        return bean instanceof AbstractEntityManagerFactoryBean;
    }

    /** @param bean one for which {@link #mayBeIn} is true */
    public static Optional<Object> currentTenant(Object bean) {
        return ((AbstractEntityManagerFactoryBean) bean).getNativeEntityManagerFactory()
                        instanceof SessionFactoryImplementor hibernate
                ? Optional.ofNullable(hibernate.getCurrentTenantIdentifierResolver())
                        .map(resolver -> resolver.resolveCurrentTenantIdentifier())
                : Optional.empty();
    }
}
