package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletRequestEvent;
import java.lang.reflect.Proxy;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockServletContext;

/** In a container where the boundary cannot work, requests run as if it were not there. */
class RequestBoundaryTests {

    private final MockServletContext container = new MockServletContext();
    private final RequestBoundary boundary = new RequestBoundary();

    private ServletRequestEvent request(Supplier<String> id) {
        return new ServletRequestEvent(container, new MockHttpServletRequest() {
            @Override
            public String getRequestId() {
                return id.get();
            }
        });
    }

    private void assertNextRequestInherits(boolean expected, Supplier<String> ids) {
        boundary.contextInitialized(new ServletContextEvent(container));
        Locking.application().run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            ServletRequestEvent first = request(ids);
            boundary.requestInitialized(first);
            try (Lease leftOpen = locks.acquire(LockRequest.of("order"))) {
                boundary.requestDestroyed(first);

                boundary.requestInitialized(request(ids));

                assertThat(locks.current(leftOpen.name()).isPresent()).isEqualTo(expected);
            }
        });
    }

    private static String uniqueId() {
        return UUID.randomUUID().toString();
    }

    @Test
    void worksIfRequestsHaveIds() {
        assertNextRequestInherits(false, RequestBoundaryTests::uniqueId);
    }

    @Test
    void doesNothingOnServlet5() {
        assertNextRequestInherits(true, () -> {
            throw new NoSuchMethodError("getRequestId");
        });
    }

    @Test
    void doesNothingIfTheIdIsUnsupported() {
        assertNextRequestInherits(true, () -> {
            throw new UnsupportedOperationException();
        });
    }

    @Test
    void doesNothingIfTheContainerHasOnlySomeOfTomcatsClasses() {
        Object resources = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {WebResourceRoot.class}, (_, method, _) -> {
                    throw new NoClassDefFoundError(method.getName());
                });
        container.setAttribute(Globals.RESOURCES_ATTR, resources);

        assertNextRequestInherits(true, RequestBoundaryTests::uniqueId);
    }
}
