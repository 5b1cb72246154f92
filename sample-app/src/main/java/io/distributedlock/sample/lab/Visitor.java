package io.distributedlock.sample.lab;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** One open page. Each has a dedicated thread, so a slow or stalled reader does not delay the others. */
final class Visitor {

    private static final int MAX_UNSENT = 10_000;

    /** A dead connection is only detected when something is written to it. */
    private static final long HEARTBEAT_SECONDS = 10;

    private final SseEmitter emitter;
    private final BlockingQueue<String> unsent = new LinkedBlockingQueue<>(MAX_UNSENT);
    private final Thread thread = new Thread(this::run, "laboratory-visitor");
    private final Consumer<Visitor> left;
    private volatile boolean closed;

    /**
     * Creates a visitor. Sending starts with {@link #open()}.
     *
     * @param emitter the response to the page
     * @param events the events to send first
     * @param left called when the page is closed
     */
    Visitor(SseEmitter emitter, List<String> events, Consumer<Visitor> left) {
        this.emitter = emitter;
        unsent.addAll(events);
        this.left = left;
        thread.setDaemon(true);
    }

    void open() {
        thread.start();
    }

    /** Queues an event. A page that cannot keep up is disconnected; it reconnects and gets the current state. */
    void send(String event) {
        if (!unsent.offer(event)) {
            close();
        }
    }

    /**
     * Does not interrupt the thread: that could break the connection mid-event, and the server would then wait for the
     * request to end.
     */
    void close() {
        closed = true;
        unsent.clear();
        unsent.add("");
    }

    private void run() {
        try {
            while (!closed) {
                String event = unsent.poll(HEARTBEAT_SECONDS, TimeUnit.SECONDS);
                emitter.send(
                        event == null || event.isEmpty()
                                ? SseEmitter.event().comment("")
                                : SseEmitter.event().data(event));
            }
            emitter.complete();
        } catch (IOException | IllegalStateException | InterruptedException _) {
            // The page is closed, and the server ends the request. Completing it here would race with that.
        } finally {
            left.accept(this);
        }
    }
}
