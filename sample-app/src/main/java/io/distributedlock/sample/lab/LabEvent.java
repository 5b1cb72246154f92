package io.distributedlock.sample.lab;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event that is sent to the page.
 *
 * @param at the time in milliseconds, on the clock that all instances share
 * @param instance the instance concerned, if any
 * @param holder the claim concerned, if any
 * @param details further values, depending on the type
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record LabEvent(
        String type,
        long at,
        @Nullable String instance,
        @Nullable String holder,
        @JsonAnyGetter Map<String, Object> details) {

    static LabEvent settings(LabSettings settings) {
        return new LabEvent("settings", System.currentTimeMillis(), null, null, settings.toMap());
    }

    static LabEvent visitors(int count) {
        return new LabEvent("visitors", System.currentTimeMillis(), null, null, Map.of("count", count));
    }

    /** Creates the event for a change of an instance's state. */
    static LabEvent of(String instance, String state) {
        return new LabEvent("instance", System.currentTimeMillis(), instance, null, Map.of("is", state));
    }
}
