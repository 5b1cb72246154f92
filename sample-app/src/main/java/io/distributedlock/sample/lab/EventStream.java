package io.distributedlock.sample.lab;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import tools.jackson.databind.json.JsonMapper;

/** Broadcasts events to all visitors, and replays the recent history to a new visitor. */
@Component
class EventStream {

    /** More than the page's log covers (lab.js), so that the replay also has the context of its oldest entry. */
    private static final int MAX_RECENT = 2_000;

    /** @param subject what the event is about; a later one with the same subject replaces it */
    private record Sent(String subject, String json) {}

    private final JsonMapper json;
    private final Set<Visitor> visitors = new HashSet<>();
    private final Deque<Sent> recent = new ArrayDeque<>();
    /** The state before the recent events: the last event about each subject, oldest first. */
    private final SequencedMap<String, String> earlier = new LinkedHashMap<>();

    private long lastVisit;
    private boolean closed;

    EventStream(JsonMapper json) {
        this.json = json;
    }

    synchronized void publish(LabEvent event) {
        Sent sent = new Sent(event.type() + " " + event.instance(), json.writeValueAsString(event));
        recent.add(sent);
        if (recent.size() > MAX_RECENT) {
            Sent oldest = recent.remove();
            earlier.putLast(oldest.subject(), oldest.json());
        }
        send(sent.json());
    }

    private void send(String event) {
        visitors.forEach(visitor -> visitor.send(event));
    }

    synchronized List<String> history() {
        return Stream.concat(earlier.values().stream(), recent.stream().map(Sent::json))
                .toList();
    }

    /** The first count of visitors tells the page that the history is complete. */
    synchronized SseEmitter visit() {
        SseEmitter emitter = new SseEmitter(0L); // no timeout
        Visitor visitor = new Visitor(emitter, history(), this::left);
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
        recent.clear();
        earlier.clear();
    }

    /** Closes the streams. Otherwise the server would wait for these requests to complete before it shuts down. */
    @EventListener(ContextClosedEvent.class)
    synchronized void close() {
        closed = true;
        visitors.forEach(Visitor::close);
    }
}
