package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.jayway.jsonpath.JsonPath;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import redis.embedded.RedisServer;

/** The image and an instance in this JVM share a Redis. The image logs to {@code target/image.log}. */
class NativeImageIT {

    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static RedisServer redis;
    private static Process process;
    private static ConfigurableApplicationContext context;
    private static int image;
    private static int jvm;

    @BeforeAll
    static void start() throws IOException {
        int port = freePort();
        redis = RedisServer.newRedisServer().bind("127.0.0.1").port(port).build();
        redis.start();
        String store = "--lock.redis.url=redis://127.0.0.1:" + port;
        jvm = freePort();
        context = SpringApplication.run(NativeShop.class, store, "--server.port=" + jvm);
        image = freePort();
        List<String> command = new ArrayList<>(List.of("target/native-shop", store, "--server.port=" + image));
        command.addAll(List.of(System.getProperty("image.arguments", "").split(" ")));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(new File("target/image.log"))
                .start();
        await().atMost(Duration.ofMinutes(1))
                .failFast("The image has ended; see target/image.log", () -> !process.isAlive())
                .ignoreExceptions()
                .until(() -> get(image, "/actuator/health").statusCode() == 200);
    }

    @AfterAll
    static void stop() throws IOException {
        if (process != null) {
            process.destroyForcibly();
        }
        if (context != null) {
            context.close();
        }
        redis.stop();
    }

    @Test
    void healthNamesTheStore() {
        String health = get(image, "/actuator/health").body();

        assertThat(JsonPath.<String>read(health, "components.lock.details.backend"))
                .contains("Redis at");
    }

    @Test
    void imageExcludesTheJvmForLongerThanALease() {
        CompletableFuture<HttpResponse<String>> first = send(request(image, "/pay/8"));
        await().until(() -> get(image, "/actuator/locks").body().contains("order:8"));

        assertThat(get(image, "/actuator/locks/order:8").body()).contains(":" + process.pid());
        await().during(LEASE.multipliedBy(2))
                .atMost(LEASE.multipliedBy(4))
                .until(() -> get(jvm, "/pay/8").statusCode() == 409);

        get(image, "/confirm");
        get(jvm, "/confirm");
        assertThat(first.join().body()).isEqualTo("paid");
        assertThat(get(jvm, "/pay/8").body()).isEqualTo("paid");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"properties", "nested", "size", "root", "class", "record", "json", "registered", "login", "issuer"})
    void nameIsThatOfTheJvm(String kind) {
        assertThat(get(image, "/names/" + kind).body())
                .matches("\\[.+]")
                .isEqualTo(get(jvm, "/names/" + kind).body());
    }

    @Test
    void digestOfAnUploadIsThatOfTheJvm() {
        assertThat(upload(image)).startsWith("[submit:acme:").isEqualTo(upload(jvm));
    }

    @ParameterizedTest
    @CsvSource({
        "otherText, @RegisterReflectionForBinding(Coupon.class)",
        "otherRecord, @RegisterReflectionForBinding(Coupon.class)",
        "otherPrincipal, @RegisterReflectionForBinding(Guest.class)",
        "otherUser, @RegisterReflectionForBinding(Member.class)",
        "otherLogin, @RegisterReflectionForBinding(DefaultOAuth2User.class)",
        "otherMethod, INVOKE_PUBLIC_METHODS",
        "otherBean, reachability-metadata.json"
    })
    void unregisteredClassThrowsAndNamesTheFix(String kind, String fix) {
        assertThat(get(jvm, "/names/" + kind).body()).matches("\\[.+]");
        assertThat(get(image, "/names/" + kind).body()).startsWith("throws").contains(fix);
    }

    private static String upload(int port) {
        String body = "--x\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\nabc\r\n--x--\r\n";
        return send(request(port, "/upload?number=4111")
                        .header("Content-Type", "multipart/form-data; boundary=x")
                        .POST(HttpRequest.BodyPublishers.ofString(body)))
                .join()
                .body();
    }

    private static HttpResponse<String> get(int port, String path) {
        return send(request(port, path)).join();
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(1));
    }

    private static CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            return free.getLocalPort();
        }
    }
}
