package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("timing")
class LaboratoryTests {

    @TempDir
    private static Path data;

    private static Instance sample;
    private static LabVisitor visitor;

    @BeforeAll
    static void visit() throws Exception {
        sample = Instance.start(
                data,
                "lock.backend=jdbc",
                "sample.laboratory.work-time=200ms",
                "spring.lifecycle.timeout-per-shutdown-phase=10m");
        visitor = new LabVisitor(sample.port());
    }

    /** Shuts down with the page still open: if the shutdown waited for it, the test would time out. */
    @AfterAll
    static void shutDown() throws Exception {
        sample.close();
        visitor.close();
    }

    @Test
    void realInstancesTakeTurnsAndEveryPageSeesTheSame() throws Exception {
        JsonNode first = visitor.await("grant", _ -> true);
        JsonNode second = visitor.await("grant", event -> !event.get("instance").equals(first.get("instance")));
        assertThat(second.get("fencingToken").asLong())
                .isGreaterThan(first.get("fencingToken").asLong());

        try (LabVisitor newcomer = new LabVisitor(sample.port())) {
            JsonNode next = newcomer.await("grant", _ -> true);
            assertThat(visitor.await("grant", next::equals)).isEqualTo(next);
        }
    }

    @Test
    void anUnknownNameIsRejectedWithTheValidChoices() throws Exception {
        assertRefused(visitor.post("/instances/Q/stall", ""), 404, "no instance 'Q', only [A, B, C]");
        assertRefused(visitor.post("/instances/A/hit", ""), 404, "no action 'hit', only [stall, crash, cut, stop]");
        assertRefused(visitor.post("/settings", "{\"store\": \"paper\"}"), 400, "choose one of [jdbc]");
    }

    /** New instances start when none are running, as after the last visitor has left. */
    @Test
    void newInstancesDoNotInheritTheSettingsOfTheLastVisitor() throws Exception {
        visitor.await("grant", _ -> true);
        visitor.post("/settings", "{\"kind\": \"SEMAPHORE\", \"fence\": false}");
        for (String instance : List.of("A", "B", "C")) {
            visitor.post("/instances/" + instance + "/stop", "");
            visitor.await(
                    "instance",
                    event -> event.get("instance").asString().equals(instance)
                            && event.get("is").asString().equals("gone"));
        }

        long now = System.currentTimeMillis();
        try (LabVisitor next = new LabVisitor(sample.port())) {
            JsonNode settings = next.await(now, "settings", _ -> true);
            assertThat(settings.get("kind").asString()).isEqualTo("EXCLUSIVE");
            assertThat(settings.get("fence").asBoolean()).isTrue();
        }
    }

    private static void assertRefused(HttpResponse<String> response, int status, String reason) {
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(reason);
    }
}
