package io.distributedlock.autoconfigure;

import io.distributedlock.internal.lease.ThreadLeases;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletRequestEvent;
import jakarta.servlet.ServletRequestListener;
import java.util.Arrays;
import java.util.Comparator;
import org.apache.catalina.Context;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Detaches a servlet container's thread from the leases that earlier requests have left open (ADR 0045). It runs in
 * every servlet application, so it does nothing in a container where it cannot work.
 *
 * <p>This must not be a {@code ServletContextInitializer}: its order would also move the application's initializers
 * before its filters.
 */
final class RequestBoundary implements ServletRequestListener, ServletContextListener, Ordered {

    /** Containers also notify listeners of forwards and error pages, which continue the thread's last request. */
    private final ThreadLocal<@Nullable String> lastRequest = new ThreadLocal<>();

    /** Tomcat does not notify listeners when an asynchronous request leaves its thread. */
    private final ThreadLocal<Boolean> hasEnded = ThreadLocal.withInitial(() -> true);

    /** Whether the container has only some of Tomcat's classes, as Payara does. */
    private volatile boolean isUnsupported;

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void requestInitialized(ServletRequestEvent event) {
        String request = isUnsupported ? null : idOf(event);
        if (request != null && !request.equals(lastRequest.get())) {
            lastRequest.set(request);
            if (!hasEnded.get()) {
                ThreadLeases.ofThread().ifPresent(ThreadLeases::markLeftOpen);
            }
            ThreadLeases.ofThread().ifPresent(ThreadLeases::detachLeftOpen);
        }
        hasEnded.set(false);
    }

    /** Spring Boot 3 also supports Servlet 5, whose requests have no ID. */
    private static @Nullable String idOf(ServletRequestEvent event) {
        try {
            return event.getServletRequest().getRequestId();
        } catch (RuntimeException | LinkageError _) { // unsupported
            return null;
        }
    }

    /** Only marks the leases: an error page may follow, and a valve or handler has yet to unlock its own. */
    @Override
    public void requestDestroyed(ServletRequestEvent event) {
        ThreadLeases.ofThread().ifPresent(ThreadLeases::markLeftOpen);
        hasEnded.set(true);
    }

    @Override
    public void contextInitialized(ServletContextEvent event) {
        if (ClassUtils.isPresent("org.apache.catalina.Context", RequestBoundary.class.getClassLoader())) {
            try {
                Tomcat.moveToTheFront(this, event.getServletContext());
            } catch (RuntimeException | LinkageError _) { // not Tomcat
                isUnsupported = true;
            }
        }
    }

    private static final class Tomcat {

        /** After an asynchronous request, the locks of earlier listeners, such as a WebListener, would be detached. */
        static void moveToTheFront(Object first, ServletContext container) {
            if (container.getAttribute(Globals.RESOURCES_ATTR) instanceof WebResourceRoot resources) {
                Context tomcat = resources.getContext();
                Object[] listeners = tomcat.getApplicationEventListeners();
                Arrays.sort(listeners, Comparator.comparing(listener -> !first.equals(listener)));
                tomcat.setApplicationEventListeners(listeners);
            }
        }
    }
}
