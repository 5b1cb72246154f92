package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.annotation.DistributedLock;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The recipe for a download, on a real server. */
class DownloadRecipeTests {

    static class Rows {
        final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

        void writeCsv(OutputStream out) throws IOException {
            out.write("1\n".getBytes(StandardCharsets.UTF_8));
            out.flush();
            mayEnd.join();
            out.write("2\n".getBytes(StandardCharsets.UTF_8));
        }
    }

    @EnableAutoConfiguration(exclude = DataRedisAutoConfiguration.class)
    @Import(Rows.class)
    @RestController
    static class Exports {
        private final Rows orders;

        Exports(Rows orders) {
            this.orders = orders;
        }

        @GetMapping("/orders.csv")
        @DistributedLock(name = "export", waitTime = "0")
        public void export(HttpServletResponse response) throws IOException {
            response.setContentType("text/csv");
            response.setHeader("Content-Disposition", "attachment");
            orders.writeCsv(response.getOutputStream());
        }

        @GetMapping("/orders.txt")
        @DistributedLock(name = "export", waitTime = "0")
        public Flux<String> rows() {
            return Flux.just("1\n").concatWith(Mono.fromFuture(orders.mayEnd).thenReturn("2\n"));
        }
    }

    @ParameterizedTest
    @CsvSource({"orders.csv, text/csv", "orders.txt, application/x-ndjson"})
    void secondDownloadIsRefusedUntilTheFirstHasEnded(String path, String type) throws Exception {
        try (ConfigurableApplicationContext application = SpringApplication.run(
                Exports.class, "--server.port=0", "--server.address=127.0.0.1", "--lock.backend=memory")) {
            String port = application.getEnvironment().getProperty("local.server.port");
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                    .header("Accept", type)
                    .build();
            HttpResponse<Stream<String>> first = http.send(request, BodyHandlers.ofLines());

            HttpResponse<Void> second = http.send(request, BodyHandlers.discarding());
            application.getBean(Rows.class).mayEnd.complete(null);

            assertThat(second.statusCode()).isEqualTo(409);
            assertThat(second.headers().firstValue("Content-Disposition")).isEmpty();
            assertThat(first.body().filter(line -> !line.isEmpty())).containsExactly("1", "2");
            await().until(() -> http.send(request, BodyHandlers.discarding()).statusCode() == 200);
        }
    }
}
