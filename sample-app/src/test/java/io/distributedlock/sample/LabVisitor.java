package io.distributedlock.sample;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP client that uses the laboratory as the page does. */
final class LabVisitor implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final JsonMapper json = new JsonMapper();
    private final List<JsonNode> events = new CopyOnWriteArrayList<>();
    private final String address;
    private final InputStream stream;

    LabVisitor(int port) throws IOException, InterruptedException {
        address = "http://127.0.0.1:" + port + "/lab";
        stream = client.send(
                        HttpRequest.newBuilder(URI.create(address + "/events")).build(),
                        HttpResponse.BodyHandlers.ofInputStream())
                .body();
        Thread reader = new Thread(this::read, "lab-visitor");
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            lines.lines()
                    .filter(line -> line.startsWith("data:"))
                    .map(line -> json.readTree(line.substring("data:".length())))
                    .forEach(events::add);
        } catch (IOException | UncheckedIOException _) {
            // The stream was closed by either side.
        }
    }

    /** Returns the first matching event of this type that the server has sent, including its history. */
    JsonNode await(String type, Predicate<JsonNode> wanted) {
        return await(0, type, wanted);
    }

    /** Returns the first matching event of this type at or after {@code since}. */
    JsonNode await(long since, String type, Predicate<JsonNode> wanted) {
        return Awaitility.await(type)
                .atMost(TIMEOUT)
                .until(
                        () -> events.stream()
                                .filter(event -> event.get("at").asLong() >= since)
                                .filter(event -> event.get("type").asString().equals(type))
                                .filter(wanted)
                                .findFirst()
                                .orElse(null),
                        Objects::nonNull);
    }

    List<JsonNode> all(String type) {
        return events.stream()
                .filter(event -> event.get("type").asString().equals(type))
                .toList();
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
