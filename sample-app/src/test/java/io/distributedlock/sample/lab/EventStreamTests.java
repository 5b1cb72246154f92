package io.distributedlock.sample.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class EventStreamTests {

    private final EventStream stream = new EventStream(new JsonMapper());

    @Test
    void theHistoryIsBoundedAndBeginsWithTheStateAtItsStart() {
        LabSettings first = LabSettings.first(List.of("redis"));
        stream.publish(LabEvent.settings(first));
        stream.publish(LabEvent.of("A", "starting"));
        stream.publish(LabEvent.of("A", "up"));
        stream.publish(LabEvent.settings(first.with(new LabSettings.Change(null, null, false))));
        for (int i = 0; i < 20_000; i++) {
            stream.publish(new LabEvent("renew", i, "A", "A1", Map.of()));
        }
        stream.publish(LabEvent.settings(first));

        List<String> history = stream.history();

        assertThat(history).hasSize(2_003);
        assertThat(history.get(0)).contains("\"is\":\"up\"");
        assertThat(history.get(1)).contains("\"fence\":false");
        assertThat(history.getLast()).contains("\"fence\":true");
    }
}
