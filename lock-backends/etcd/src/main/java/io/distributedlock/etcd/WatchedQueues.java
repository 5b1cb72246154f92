package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.Watch.Watcher;
import io.etcd.jetcd.options.WatchOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One watch for each lock that claims of this instance wait for. */
final class WatchedQueues {

    private record Open(WatchedQueue queue, Watcher watcher) {}

    private final EtcdConnection connection;
    private final Consumer<String> wake;
    private final Executor executor;
    private final Map<String, Open> watched = new ConcurrentHashMap<>();

    /**
     * @param wake takes a holder, and makes its claim poll
     * @param executor runs tasks that must not run while the client holds its monitors
     */
    WatchedQueues(EtcdConnection connection, Consumer<String> wake, Executor executor) {
        this.connection = connection;
        this.wake = wake;
        this.executor = executor;
    }

    /**
     * Wakes the claim when its turn has come.
     *
     * @param queue the queue when the claim entered it
     */
    void await(OwnKey claim, QueueSnapshot queue) {
        Open open = watched.compute(claim.lock, (lock, known) -> {
            Open present = known == null ? open(lock, queue) : known;
            present.queue().add(claim);
            return present;
        });
        open.queue().wakeHolders();
    }

    private Open open(String lock, QueueSnapshot snapshot) {
        WatchedQueue queue = new WatchedQueue(wake, snapshot.claims());
        WatchOption option = WatchOption.builder()
                .isPrefix(true)
                .withRevision(snapshot.revision() + 1)
                .build();
        // After an error the client would resume, but may have missed events.
        Runnable end = () -> executor.execute(() -> end(lock, queue));
        Watch.Listener listener = Watch.listener(queue::changed, _ -> end.run(), end);
        return new Open(
                queue, connection.client().getWatchClient().watch(ByteSequence.from(lock, UTF_8), option, listener));
    }

    /** Closes a watch that has failed. Its claims fall back to polling, and the first poll opens a new watch. */
    private void end(String lock, WatchedQueue queue) {
        Open open = watched.get(lock);
        if (open != null && open.queue() == queue && watched.remove(lock, open)) {
            open.watcher().close();
        }
    }

    /** Removes a claim that no longer waits. Returns its key if it now holds the lock. */
    @Nullable
    ClaimKey leave(OwnKey claim) {
        Open open = watched.get(claim.lock);
        return open == null ? null : open.queue().remove(claim);
    }

    /** Ends the watches that no claim has needed since the last call. */
    void closeIdle() {
        watched.keySet()
                .forEach(lock -> watched.computeIfPresent(lock, (_, open) -> {
                    if (!open.queue().isIdle()) {
                        return open;
                    }
                    open.watcher().close();
                    return null;
                }));
    }

    void close() {
        watched.values().forEach(open -> open.watcher().close());
        watched.clear();
    }
}
