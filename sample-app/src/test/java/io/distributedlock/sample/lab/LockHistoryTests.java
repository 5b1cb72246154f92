package io.distributedlock.sample.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class LockHistoryTests {

    private final List<LabEvent> events = new ArrayList<>();

    private final EventStream stream = new EventStream(new JsonMapper()) {
        @Override
        synchronized void publish(LabEvent event) {
            events.add(event);
        }
    };

    private final LockHistory history = new LockHistory(stream, mock(FencedResource.class));

    private void report(String instance, String... report) {
        history.report(instance, List.of(report), LabSettings.first(List.of("redis")));
    }

    @Test
    void aHolderInAnotherStoreIsNoPredecessor() {
        report("A", "claim", "EXCLUSIVE", "0", "jdbc");
        report("B", "claim", "EXCLUSIVE", "1", "redis");
        report("A", "grant", "7");
        report("B", "grant", "3");

        assertThat(events.getLast().details()).containsEntry("after", "");
    }

    /** Reports can arrive out of order, because each instance has a separate pipe. */
    @Test
    void lateReportOfAReleaseDoesNotChangeWhoCameBefore() {
        for (String instance : List.of("A", "B", "C")) {
            report(instance, "claim", "EXCLUSIVE", "0", "redis");
        }
        report("A", "grant", "7");
        report("B", "grant", "8");
        report("A", "release");
        report("C", "grant", "9");

        assertThat(events)
                .filteredOn(event -> event.type().equals("grant"))
                .extracting(event -> event.details().get("after"))
                .containsExactly("", "A1", "B2");
    }
}
