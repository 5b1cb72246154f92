package io.distributedlock.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequestListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Code that holds a lock around a request keeps it through all of the request's dispatches. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class HolderContract {

    /** The lock that a subclass takes in a valve or handler, which the container calls before all listeners. */
    static final String CONTAINER = "container";

    private static final List<String> LISTENERS =
            List.of("added-listener", "bean-listener", "first-listener", "scanned-listener");

    @RestController
    static class Pages {

        /** The locks that each page has seen as its own. */
        final List<List<String>> seen = new CopyOnWriteArrayList<>();

        private final LockManager locks;

        Pages(LockManager locks) {
            this.locks = locks;
        }

        @GetMapping("/page")
        void page(HttpServletResponse unused) {
            seen.add(locks.currentAll().stream().map(Lease::name).toList());
        }

        @GetMapping("/forward")
        void forward(HttpServletRequest request, HttpServletResponse response) throws IOException, ServletException {
            request.getRequestDispatcher("/page").forward(request, response);
            page(response);
        }

        @GetMapping("/include")
        void include(HttpServletRequest request, HttpServletResponse response) throws IOException, ServletException {
            request.getRequestDispatcher("/page").include(request, response);
            page(response);
        }

        /** Leaves a lease open, which its error page still has. */
        @GetMapping("/fail")
        void fail(HttpServletRequest request, HttpServletResponse response) throws IOException {
            request.setAttribute("lease", locks.acquire(LockRequest.of("failed")));
            response.sendError(500);
        }
    }

    static class Holders {

        final List<String> filtersBeforeItsInitializer = new CopyOnWriteArrayList<>();

        /** As Spring Security registers its filter. */
        @Bean
        FilterRegistrationBean<Filter> orderedFilter() {
            var filter =
                    new FilterRegistrationBean<Filter>((request, response, chain) -> chain.doFilter(request, response));
            filter.setOrder(-100);
            return filter;
        }

        @Bean
        ServletContextInitializer initializer() {
            return container -> {
                filtersBeforeItsInitializer.addAll(
                        container.getFilterRegistrations().keySet());
                container.addListener(new ScannedListener("added-listener"));
            };
        }

        @Bean
        ServletRequestListener beanListener() {
            return new ScannedListener("bean-listener");
        }

        @Bean
        ServletListenerRegistrationBean<ServletRequestListener> firstListener() {
            var first =
                    new ServletListenerRegistrationBean<ServletRequestListener>(new ScannedListener("first-listener"));
            first.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return first;
        }

        @Bean
        Filter lockingFilter(LockManager locks) {
            return (request, response, chain) -> {
                Lock lock = locks.asLock("filter");
                lock.lock();
                try {
                    chain.doFilter(request, response);
                } finally {
                    lock.unlock();
                }
            };
        }

        @Bean
        WebMvcConfigurer lockingInterceptor(LockManager locks, Pages pages) {
            HandlerInterceptor interceptor = new HandlerInterceptor() {
                @Override
                public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
                    if (request.getDispatcherType() == DispatcherType.REQUEST) {
                        locks.asLock("interceptor").lock();
                    } else if (request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE) != null) {
                        pages.page(response);
                        ((Lease) request.getAttribute("lease")).close();
                    }
                    return true;
                }

                @Override
                public void afterCompletion(
                        HttpServletRequest request, HttpServletResponse response, Object handler, Exception failure) {
                    if (request.getDispatcherType() == DispatcherType.REQUEST) {
                        locks.asLock("interceptor").unlock();
                    }
                }
            };
            return new WebMvcConfigurer() {
                @Override
                public void addInterceptors(InterceptorRegistry registry) {
                    registry.addInterceptor(interceptor);
                }
            };
        }
    }

    private Server server;
    private LockManager locks;
    private List<List<String>> seen;

    /** The configuration of the container, which locks {@link #CONTAINER} around each request. */
    abstract Class<?> container();

    @BeforeAll
    void start() {
        server = new Server(Pages.class, Holders.class, Application.ScannedListeners.class, container());
        locks = server.context.getBean(LockManager.class);
        seen = server.context.getBean(Pages.class).seen;
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @BeforeEach
    void forgetEarlierPages() {
        seen.clear();
    }

    private void request(String path, int status) throws Exception {
        assertThat(server.get(path).statusCode()).isEqualTo(status);
        await("all releases").until(() -> locks.held().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/page", "/forward", "/include"})
    void listenersFiltersAndInterceptorsKeepTheirLocks(String path) throws Exception {
        request(path, 200);

        assertThat(seen)
                .hasSize(path.equals("/page") ? 1 : 2)
                .allSatisfy(
                        names -> assertThat(names).containsAll(LISTENERS).contains(CONTAINER, "filter", "interceptor"));
    }

    @Test
    void errorPageHasTheLocksOfItsRequest() throws Exception {
        request("/fail", 500);

        assertThat(seen)
                .singleElement()
                .satisfies(names -> assertThat(names).containsAll(LISTENERS).contains("failed"));
    }

    /** Whether a lock around the listeners survives an earlier asynchronous request, as the upgrade guide says. */
    abstract boolean reportsTheEndOfAnAsyncDispatch();

    @Test
    void holdersKeepTheirLocksAfterARequestThatHasLeftALeaseOpen() {
        Lease left = server.inRequest(() -> locks.acquire(LockRequest.of("left")));
        assertThat(server.inNextRequest(this::ownLocks))
                .containsAll(LISTENERS)
                .contains(CONTAINER)
                .doesNotContain("left");
        left.close();

        left = server.inAsyncRequest(() -> locks.acquire(LockRequest.of("left")));
        List<String> next = server.inNextRequest(this::ownLocks);
        assertThat(next).containsAll(LISTENERS).doesNotContain("left");
        assertThat(next.contains(CONTAINER) || !reportsTheEndOfAnAsyncDispatch())
                .isTrue();
        left.close();
        await("all releases").until(() -> locks.held().isEmpty());
    }

    private List<String> ownLocks() {
        return locks.currentAll().stream().map(Lease::name).toList();
    }

    @Test
    void initializersOfTheApplicationStillRunAfterItsOrderedFilters() {
        assertThat(server.context.getBean(Holders.class).filtersBeforeItsInitializer)
                .contains("orderedFilter");
    }

    @Test
    void threadOfAMockMvcTestKeepsItsLease() throws Exception {
        try (Lease lease = locks.acquire(LockRequest.of("test"))) {
            MockMvcBuilders.webAppContextSetup((WebApplicationContext) server.context)
                    .build()
                    .perform(get("/page"));

            assertThat(seen)
                    .singleElement()
                    .satisfies(names -> assertThat(names).contains("test"));
            assertThat(locks.current("test")).contains(lease);
        }
    }

    @Test
    void applicationCanInjectItsOwnListenerByType() {
        assertThat(server.context.getBeanProvider(ServletRequestListener.class).getIfUnique())
                .isInstanceOf(ScannedListener.class);
    }
}
