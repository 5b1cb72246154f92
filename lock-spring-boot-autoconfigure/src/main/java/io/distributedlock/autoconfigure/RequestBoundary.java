package io.distributedlock.autoconfigure;

import io.distributedlock.internal.lease.ThreadLeases;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletRequestEvent;
import jakarta.servlet.ServletRequestListener;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import org.apache.catalina.Context;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Detaches a servlet container's thread from the leases that earlier requests have left open (ADR 0045). This must not
 * be a {@code ServletContextInitializer}: its order would also move the application's initializers before its filters.
 */
final class RequestBoundary implements ServletRequestListener, ServletContextListener, Ordered {

    /** Containers also notify listeners of forwards and error pages, which continue the thread's last request. */
    private final ThreadLocal<@Nullable String> lastRequest = new ThreadLocal<>();

    /** Tomcat does not notify listeners when an asynchronous request leaves its thread. */
    private final ThreadLocal<Boolean> hasEnded = ThreadLocal.withInitial(() -> true);

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void requestInitialized(ServletRequestEvent event) {
        String request = event.getServletRequest().getRequestId();
        if (!Objects.equals(request, lastRequest.get())) {
            lastRequest.set(request);
            if (!hasEnded.get()) {
                ThreadLeases.ofThread().ifPresent(ThreadLeases::markLeftOpen);
            }
            ThreadLeases.ofThread().ifPresent(ThreadLeases::detachLeftOpen);
        }
        hasEnded.set(false);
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
            Tomcat.moveToTheFront(this, event.getServletContext());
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
