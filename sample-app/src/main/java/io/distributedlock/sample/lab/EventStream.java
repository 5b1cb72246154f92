package io.distributedlock.sample.lab;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import tools.jackson.databind.json.JsonMapper;

/** Broadcasts events to all visitors, and replays the recent history to a new visitor. */
@Component
class EventStream {

    private static final long PAST_MILLIS = 20_000;

    private record Sent(LabEvent event, String json) {}

    private final JsonMapper json;
    private final Set<Visitor> visitors = new HashSet<>();
    private final Deque<Sent> past = new ArrayDeque<>();
    private final Map<String, LabEvent> states = new HashMap<>();
    private final Map<String, String> claims = new HashMap<>();
    private @Nullable LabSettings settings;
    private long lastVisit;
    private boolean closed;

    EventStream(JsonMapper json) {
        this.json = json;
    }

    synchronized void publish(LabSettings changed) {
        settings = changed;
        send(json.writeValueAsString(LabEvent.settings(changed)));
    }

    synchronized void publish(LabEvent event) {
        Sent sent = new Sent(event, json.writeValueAsString(event));
        String instance = Objects.requireNonNull(event.instance());
        if (event.holder() == null) {
            states.put(instance, event);
        } else {
            claims.put(instance, event.holder());
        }
        past.add(sent);
        past.removeIf(old -> old.event().at() < event.at() - PAST_MILLIS && !isCurrent(old.event()));
        send(sent.json());
    }

    /** The state and the latest claim of an instance are kept beyond the history window. */
    private boolean isCurrent(LabEvent event) {
        return event.holder() == null
                ? event.equals(states.get(event.instance()))
                : event.holder().equals(claims.get(event.instance()));
    }

    private void send(String event) {
        visitors.forEach(visitor -> visitor.send(event));
    }

    synchronized SseEmitter visit() {
        List<String> first = new ArrayList<>();
        if (settings != null) {
            first.add(json.writeValueAsString(LabEvent.settings(settings)));
        }
        past.forEach(sent -> first.add(sent.json()));
        SseEmitter emitter = new SseEmitter(0L); // no timeout
        Visitor visitor = new Visitor(emitter, first, this::left);
        visitor.open();
        visitors.add(visitor);
        countVisitors();
        if (closed) {
            visitor.close();
        }
        return emitter;
    }

    private synchronized void left(Visitor visitor) {
        visitors.remove(visitor);
        lastVisit = System.currentTimeMillis();
        countVisitors();
    }

    /** Tells visitors that others can press the buttons, too. */
    private void countVisitors() {
        send(json.writeValueAsString(LabEvent.visitors(visitors.size())));
    }

    synchronized boolean isUnwatchedFor(long millis) {
        return visitors.isEmpty() && System.currentTimeMillis() - lastVisit > millis;
    }

    synchronized void clear() {
        past.clear();
        states.clear();
        claims.clear();
    }

    /** Closes the streams. Otherwise the server would wait for these requests to complete before it shuts down. */
    @EventListener(ContextClosedEvent.class)
    synchronized void close() {
        closed = true;
        visitors.forEach(Visitor::close);
    }
}
