package io.distributedlock.actuate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalManagementPort;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.json.JsonContent;
import org.springframework.web.util.UriUtils;

/** The endpoint shows and releases exactly the named lock. Subclasses choose the web stack. */
@SpringBootTest(classes = ExactNameContract.Application.class, webEnvironment = WebEnvironment.RANDOM_PORT)
@TestPropertySource(
        properties = {
            "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration,"
                    + "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration,"
                    + "org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration",
            "server.address=127.0.0.1",
            "lock.backend=memory",
            "spring.jmx.enabled=true",
            "management.endpoints.web.exposure.include=locks",
            "management.endpoints.jmx.exposure.include=locks",
            "management.endpoint.locks.access=unrestricted"
        })
abstract class ExactNameContract {

    static final List<String> NAMES = List.of(
            "a",
            "a/b",
            "a,b",
            "a ",
            " a",
            "a;b",
            "a/",
            "/a",
            "a//b",
            "a b",
            "a+b",
            "a&b",
            "a=b",
            "a?b",
            "a#b",
            "a\\b",
            "a%2Fb",
            "100%",
            "..",
            "a/../b",
            "/",
            ",",
            "s3://bucket/a",
            "s3:/bucket/a",
            "größe",
            "[a]");

    private static final HttpClient http = HttpClient.newHttpClient();

    @Autowired
    private LockManager locks;

    @LocalManagementPort
    private int port;

    @Value("${management.endpoints.jmx.domain}")
    private String domain = "";

    private List<Lease> leases = List.of();

    @BeforeEach
    void holdAll() {
        leases =
                NAMES.stream().map(name -> Locking.anotherHolderOf(name, locks)).toList();
    }

    @AfterEach
    void releaseAll() {
        leases.forEach(Lease::close);
    }

    @ParameterizedTest
    @FieldSource("NAMES")
    void queryAddressesEveryName(String name) throws Exception {
        assertAddresses("?name=" + UriUtils.encode(name, UTF_8), name);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/a|a",
                "/a/b|a/b",
                "/a,b|a,b",
                "/a%20b|a b",
                "/a+b|a+b",
                "/a%3Bb|a;b",
                "/a?_=1|a",
                "/s3:/bucket/a|s3:/bucket/a"
            })
    void pathAddressesPlainNames(String request, String name) throws Exception {
        assertAddresses(request, name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/s3://bucket/a",
                "/a;b",
                "/a/",
                "//a",
                "/a//b",
                "/;b/a",
                "/a?name=b",
                "/actuator/locks?name=a",
                "?name=a&name=b",
                "?name=a&b",
                "?name=a+b"
            })
    void ambiguousRequestIsRefusedWithTheFix(String request) throws Exception {
        for (String method : List.of("DELETE", "GET")) {
            HttpResponse<String> response = send(method, request);

            assertThat(released()).isEmpty();
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("?name=", "percent-encoded");
        }
    }

    /** Tomcat's servlet API rejects this before the endpoint does. */
    @Test
    void nameThatIsNotUtf8IsRefused() throws Exception {
        assertThat(send("DELETE", "?name=a%FF").statusCode()).isEqualTo(400);
    }

    /** Whether such a path arrives unchanged depends on the version of Spring Boot. */
    @ParameterizedTest
    @CsvSource({"/a%20,'a '", "/%20a,' a'", "/%20/a,' /a'", "/a%252Fb,a%2Fb"})
    void encodedPathReleasesNoOtherLock(String request, String name) throws Exception {
        send("DELETE", request);

        assertThat(released()).isSubsetOf(name);
    }

    @Test
    void requestWithoutANameListsLocksAndReleasesNone() throws Exception {
        assertThat(new JsonContent(send("GET", "").body()))
                .extractingPath("$.lockManagers.distributedLockManager.leases.length()")
                .isEqualTo(NAMES.size());
        assertThat(send("DELETE", "").statusCode()).isEqualTo(400);
        assertThat(send("DELETE", "?name=").statusCode()).isEqualTo(400);
        assertThat(released()).isEmpty();
    }

    @ParameterizedTest
    @FieldSource("NAMES")
    void jmxAddressesEveryName(String name) throws Exception {
        assertThat(jmx("lock", name).get("name")).isEqualTo(name);
        jmx("release", name);

        assertThat(released()).containsExactly(name);
    }

    @Test
    void jmxJoinsAnArrayWithSlashes() throws Exception {
        jmx("release", new String[] {"a", "b"});

        assertThat(released()).containsExactly("a/b");
    }

    private void assertAddresses(String request, String name) throws Exception {
        JsonContent shown = new JsonContent(send("GET", request).body());
        assertThat(shown).extractingPath("$.name").isEqualTo(name);
        assertThat(shown)
                .extractingPath("$.lockManagers.distributedLockManager.holders[0].fencingToken")
                .isEqualTo(leases.get(NAMES.indexOf(name)).fencingToken());
        assertThat(shown)
                .extractingPath("$.lockManagers.distributedLockManager.holders[0].since")
                .asString()
                .endsWith("Z");

        assertThat(send("DELETE", request).statusCode()).isEqualTo(200);
        assertThat(released()).containsExactly(name);
    }

    private List<String> released() {
        return NAMES.stream()
                .filter(name -> locks.inspect(name).holders().isEmpty())
                .toList();
    }

    private HttpResponse<String> send(String method, String request) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/locks" + request))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private Map<?, ?> jmx(String operation, Object name) throws JMException {
        return (Map<?, ?>) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName(domain + ":type=Endpoint,name=Locks"),
                        operation,
                        new Object[] {name},
                        new String[] {Object.class.getName()});
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
