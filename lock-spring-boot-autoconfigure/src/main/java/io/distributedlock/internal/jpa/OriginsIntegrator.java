package io.distributedlock.internal.jpa;

import java.lang.reflect.Method;
import java.util.function.Consumer;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AbstractEvent;
import org.hibernate.event.spi.EventType;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Passes Hibernate's events to {@link Origins}, from a factory's first load on. Hibernate finds it as a service. */
public final class OriginsIntegrator implements Integrator {

    /** Its return type differs between Hibernate 6 and 7. */
    private static final Method GET_SESSION = ClassUtils.getMethod(AbstractEvent.class, "getSession");

    @Override
    public void integrate(Metadata metadata, BootstrapContext context, SessionFactoryImplementor factory) {
        if (!FreshReads.isInUse()) {
            return;
        }
        EventListenerRegistry events = factory.getEventEngine().getListenerRegistry();
        events.getEventListenerGroup(EventType.PRE_LOAD)
                .appendListener(event -> tell(event.getSession(), origins -> origins.loading(event)));
        events.getEventListenerGroup(EventType.POST_LOAD)
                .appendListener(event -> tell(event.getSession(), origins -> origins.loaded(event)));
        events.getEventListenerGroup(EventType.INIT_COLLECTION)
                .prependListener(event -> tell(event.getSession(), origins -> origins.collections.initializing(event)));
        events.getEventListenerGroup(EventType.INIT_COLLECTION)
                .appendListener(event -> tell(event.getSession(), origins -> origins.collections.initialized(event)));
        events.getEventListenerGroup(EventType.PRE_INSERT).appendListener(event -> {
            tell(sessionOf(event), origins -> origins.inserting(event.getState()));
            return false; // no veto
        });
        events.getEventListenerGroup(EventType.PRE_UPDATE).appendListener(event -> {
            tell(sessionOf(event), origins -> origins.updating(event.getOldState(), event.getState()));
            return false;
        });
    }

    private static void tell(@Nullable SessionImplementor session, Consumer<Origins> event) {
        if (session != null) {
            event.accept(Origins.of(session));
        }
    }

    /** Returns {@code null} for a stateless session. */
    static @Nullable SessionImplementor sessionOf(AbstractEvent event) {
        return ReflectionUtils.invokeMethod(GET_SESSION, event) instanceof SessionImplementor session ? session : null;
    }

    @Override
    public void disintegrate(SessionFactoryImplementor factory, SessionFactoryServiceRegistry services) {}
}
