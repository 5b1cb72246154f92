package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.get;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Holds back the requests of a session at the server, so that another session can act between two of them. */
final class PausedSession {

    private final Queue<String> expected;
    private final List<Runnable> held = new ArrayList<>();
    private final CompletableFuture<Void> paused = new CompletableFuture<>();
    private boolean resumed;

    /**
     * @param kinds requests that the session will send in this order, among others. The pause begins before the last
     */
    PausedSession(List<String> kinds) {
        expected = new ArrayDeque<>(kinds);
    }

    synchronized void submit(String kind, Runnable request) {
        if (kind.equals(expected.peek())) {
            expected.remove();
        }
        if (resumed || !expected.isEmpty()) {
            request.run();
        } else {
            held.add(request);
            paused.complete(null);
        }
    }

    void awaitPause() throws Exception {
        get(paused);
    }

    synchronized void resume() {
        resumed = true;
        held.forEach(Runnable::run);
        held.clear();
    }
}
