package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.RequestScope;
import org.springframework.web.context.annotation.SessionScope;
import org.springframework.web.servlet.i18n.SessionLocaleResolver;
import reactor.core.publisher.Mono;

/** Locked methods that start after the request's thread has returned to Tomcat. */
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {"server.address=127.0.0.1", "lock.backend=memory", "lock.wait-time=60s"})
class RequestScopeTests {

    private static final AtomicInteger dispatched = new AtomicInteger();
    private static final List<String> events = new CopyOnWriteArrayList<>();

    private final HttpClient http =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private final LockManager locks;
    private final int port;

    RequestScopeTests(@Autowired LockManager locks, @LocalServerPort int port) {
        this.locks = locks;
        this.port = port;
    }

    @BeforeEach
    void reset() {
        events.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/future", "/mono"})
    void beanIsCreatedInTheMethodAndDestroyedOnce(String path) throws Exception {
        assertThat(getAfterDispatch(path + "?user=ann")).isEqualTo("ann");

        await().untilAsserted(() -> assertThat(events).containsOnlyOnce("destroyed ann"));
    }

    @Test
    void beanOfTheCallerIsShared() throws Exception {
        assertThat(getAfterDispatch("/prepared")).isEqualTo("bob");
    }

    @Test
    void sessionIsCreatedInTheMethodAndKept() throws Exception {
        assertThat(getAfterDispatch("/visits")).isEqualTo("1");
        assertThat(getAfterDispatch("/visits")).isEqualTo("2");
    }

    @Test
    void beanOutlivesTheCallIfTheCallerWaitsForIt() throws Exception {
        assertThat(get("/joined").get(30, TimeUnit.SECONDS).body()).isEqualTo("cy false");

        await().untilAsserted(() -> assertThat(events).containsOnlyOnce("destroyed cy"));
    }

    @Test
    void callThatOutlivesItsRequestKeepsItsOwnBeans() throws Exception {
        Lease other = Locking.anotherHolderOf("a", locks);
        try (other) {
            get("/background?user=dan").get(30, TimeUnit.SECONDS);
            get("/background?user=eve").get(30, TimeUnit.SECONDS);
            get("/background").get(30, TimeUnit.SECONDS);
        }

        await().untilAsserted(() -> assertThat(events)
                .containsOnlyOnce("saw dan", "saw eve", "saw nobody")
                .containsSubsequence("saw nobody", "destroyed nobody"));
    }

    @Test
    void callThatOutlivesItsRequestKeepsItsLocaleAndTimeZone() throws Exception {
        Lease other = Locking.anotherHolderOf("a", locks);
        try (other) {
            get("/localized", "Accept-Language", "fr").get(30, TimeUnit.SECONDS);
            get("/localized", "Time-Zone", "Asia/Tokyo").get(30, TimeUnit.SECONDS);
            get("/localized", "Time-Zone", "not!valid").get(30, TimeUnit.SECONDS);
        }

        await().until(() ->
                events.stream().filter(event -> event.startsWith("locale")).count() == 3);
        assertThat(events)
                .contains("locale fr " + TimeZone.getDefault().getID(), "locale " + Locale.getDefault() + " Asia/Tokyo")
                .anyMatch(event -> event.startsWith("locale failed") && event.contains("not!valid"));
    }

    /** Holds the lock until the first dispatch has ended. */
    private String getAfterDispatch(String path) throws Exception {
        CompletableFuture<HttpResponse<String>> response;
        Lease other = Locking.anotherHolderOf("a", locks);
        try (other) {
            int before = dispatched.get();
            response = get(path);
            await().until(() -> dispatched.get() > before);
        }
        return response.get(30, TimeUnit.SECONDS).body();
    }

    private CompletableFuture<HttpResponse<String>> get(String path) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<HttpResponse<String>> get(String path, String header, String value) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header(header, value)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    static class User implements DisposableBean {

        private volatile String name = "nobody";
        private volatile boolean destroyed;

        public String name() {
            return name;
        }

        public void rename(String newName) {
            name = newName;
        }

        public boolean isDestroyed() {
            return destroyed;
        }

        @Override
        public void destroy() {
            destroyed = true;
            events.add("destroyed " + name);
        }
    }

    static class Visits {

        private final AtomicInteger count = new AtomicInteger();

        public int next() {
            return count.incrementAndGet();
        }
    }

    @RestController
    static class Locked {

        private final User user;
        private final Visits visits;
        private final HttpServletRequest request;

        Locked(User user, Visits visits, HttpServletRequest request) {
            this.user = user;
            this.visits = visits;
            this.request = request;
        }

        @GetMapping("/future")
        @DistributedLock("a")
        public CompletableFuture<String> future() {
            user.rename(request.getParameter("user"));
            return CompletableFuture.completedFuture(user.name());
        }

        @GetMapping("/mono")
        @DistributedLock("a")
        public Mono<String> mono() {
            user.rename(request.getParameter("user"));
            return Mono.just(user.name());
        }

        @GetMapping("/visits")
        @DistributedLock("a")
        public CompletableFuture<String> visits() {
            return CompletableFuture.completedFuture(String.valueOf(visits.next()));
        }

        @DistributedLock("a")
        public CompletableFuture<Void> localize() {
            try {
                events.add("locale %s %s"
                        .formatted(
                                LocaleContextHolder.getLocale(),
                                LocaleContextHolder.getTimeZone().getID()));
            } catch (RuntimeException e) {
                events.add("locale failed: " + e.getMessage());
            }
            return CompletableFuture.completedFuture(null);
        }

        @DistributedLock("a")
        public CompletableFuture<String> read() {
            events.add("saw " + user.name());
            return CompletableFuture.completedFuture(user.name());
        }
    }

    @RestController
    static class Caller {

        private final User user;
        private final Locked locked;

        Caller(User user, Locked locked) {
            this.user = user;
            this.locked = locked;
        }

        @GetMapping("/prepared")
        CompletableFuture<String> prepared() {
            user.rename("bob");
            return locked.read();
        }

        @GetMapping("/joined")
        String joined() {
            locked.read().join();
            user.rename("cy");
            return user.name() + " " + user.isDestroyed();
        }

        @GetMapping("/localized")
        void localized() {
            var _ = locked.localize();
        }

        @GetMapping("/background")
        void background(HttpServletRequest request) {
            String name = request.getParameter("user");
            if (name != null) {
                user.rename(name);
            }
            var _ = locked.read();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Locked.class, Caller.class})
    @ImportAutoConfiguration({
        AopAutoConfiguration.class,
        TomcatServletWebServerAutoConfiguration.class,
        DispatcherServletAutoConfiguration.class,
        WebMvcAutoConfiguration.class,
        InMemoryLockAutoConfiguration.class,
        LockAutoConfiguration.class
    })
    static class Application {

        @Bean
        @RequestScope
        User user() {
            return new User();
        }

        @Bean
        @SessionScope
        Visits visits() {
            return new Visits();
        }

        @Bean
        SessionLocaleResolver localeResolver() {
            SessionLocaleResolver resolver = new SessionLocaleResolver();
            resolver.setDefaultTimeZoneFunction(request -> request.getHeader("Time-Zone") == null
                    ? TimeZone.getDefault()
                    : StringUtils.parseTimeZoneString(request.getHeader("Time-Zone")));
            return resolver;
        }

        @Bean
        Filter dispatchCounter() {
            return (request, response, chain) -> {
                chain.doFilter(request, response);
                if (request.isAsyncStarted()) {
                    dispatched.incrementAndGet();
                }
            };
        }
    }
}
