package io.distributedlock.autoconfigure;

import io.distributedlock.internal.lease.EngineWiring;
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
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/**
 * Detaches a servlet container's thread from the leases that earlier requests have left open (ADR 0045). It runs before
 * all other request listeners, because it would detach their locks too.
 */
final class RequestBoundary implements ServletContextInitializer, PriorityOrdered, ServletRequestListener {

    /** Containers also notify listeners of forwards and error pages, which continue the thread's last request. */
    private final ThreadLocal<@Nullable String> lastRequest = new ThreadLocal<>();

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void onStartup(ServletContext container) {
        container.addListener(this);
        if (ClassUtils.isPresent("org.apache.catalina.Context", RequestBoundary.class.getClassLoader())) {
            container.addListener(new FirstOnTomcat());
        }
    }

    @Override
    public void requestInitialized(ServletRequestEvent event) {
        String request = event.getServletRequest().getRequestId();
        if (!Objects.equals(request, lastRequest.get())) {
            lastRequest.set(request);
            EngineWiring.detachThread();
        }
    }

    /** Tomcat puts the listeners of {@code @WebListener} and {@code web.xml} before those that code has added. */
    private static final class FirstOnTomcat implements ServletContextListener {

        @Override
        public void contextInitialized(ServletContextEvent event) {
            if (event.getServletContext().getAttribute(Globals.RESOURCES_ATTR) instanceof WebResourceRoot resources) {
                Context tomcat = resources.getContext();
                Object[] listeners = tomcat.getApplicationEventListeners();
                Arrays.sort(listeners, Comparator.comparing(listener -> !(listener instanceof RequestBoundary)));
                tomcat.setApplicationEventListeners(listeners);
            }
        }
    }
}
