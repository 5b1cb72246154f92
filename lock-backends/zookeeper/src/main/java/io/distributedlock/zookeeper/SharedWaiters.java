package io.distributedlock.zookeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.distributedlock.spi.support.Alarms;
import io.distributedlock.zookeeper.NodeWatch.Notification;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.jspecify.annotations.Nullable;

/**
 * This instance's waiting shared claims. Whether a shared claim holds the lock depends on all claims ahead of it, not
 * on a single node. Each change of a queue therefore triggers one listing, which serves all local waiters.
 */
final class SharedWaiters {

    /** The client fails the requests of a broken connection before it reports the break. */
    private static final long BACKOFF_NANOS = MILLISECONDS.toNanos(100);

    private final Executor executor;
    private final Requests requests;
    private final Alarms alarms;
    private final Map<String, WatchedQueue> queues = new HashMap<>();

    /** @param executor the single thread that runs everything in this class */
    SharedWaiters(Connection connection, Gate gate, SessionProof proof, Alarms alarms, Executor executor) {
        this.executor = executor;
        this.alarms = alarms;
        requests = new Requests(connection, gate, proof, executor);
    }

    /**
     * Adds a claim whose node exists.
     *
     * @param listener called once: with {@link Notification#HANDED_OFF} when the claim has the lock, or with {@link
     *     Notification#UNKNOWN} if it must reread the queue
     */
    void add(String lock, String path, Consumer<Notification> listener) {
        executor.execute(() -> queues.computeIfAbsent(lock, WatchedQueue::new).add(path, listener));
    }

    void remove(String lock, String path) {
        executor.execute(() -> {
            WatchedQueue queue = queues.get(lock);
            if (queue != null) {
                queue.waiting.remove(path);
            }
        });
    }

    /** The queue of a lock that has local waiters, or had some until its last change. */
    private final class WatchedQueue implements Watcher {

        private final String lock;
        private final Map<String, Consumer<Notification>> waiting = new HashMap<>();

        /** The last listing; {@code null} while it is stale and the next one is in flight. */
        private @Nullable ClaimQueue seen;

        WatchedQueue(String lock) {
            this.lock = lock;
        }

        void add(String path, Consumer<Notification> listener) {
            boolean isNew = waiting.isEmpty() && seen == null;
            waiting.put(path, listener);
            if (isNew) {
                list();
            } else if (seen != null && seen.has(path)) {
                report(seen);
            }
            // Otherwise the creation of the claim's node triggers another listing.
        }

        private void list() {
            requests.watchChildren(lock, this).whenComplete((reply, failure) -> {
                if (failure == null && reply.isOk()) {
                    seen = new ClaimQueue(lock, reply.children());
                    report(seen);
                } else {
                    alarms.set(BACKOFF_NANOS, () -> executor.execute(this::end));
                }
            });
        }

        private void report(ClaimQueue queue) {
            queue.holders().forEach(holder -> report(holder.path(), Notification.HANDED_OFF));
            Set<String> deleted = new HashSet<>(waiting.keySet());
            deleted.removeIf(queue::has);
            deleted.forEach(path -> report(path, Notification.UNKNOWN));
        }

        private void report(String path, Notification notification) {
            Consumer<Notification> listener = waiting.remove(path);
            if (listener != null) {
                listener.accept(notification);
            }
        }

        /** Stops watching, and makes each waiter reread the queue. */
        private void end() {
            queues.remove(lock, this);
            Set.copyOf(waiting.keySet()).forEach(path -> report(path, Notification.UNKNOWN));
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getState() == KeeperState.Expired || event.getState() == KeeperState.Closed) {
                executor.execute(this::end);
            } else if (event.getType() != EventType.None) {
                executor.execute(this::changed);
            }
        }

        private void changed() {
            seen = null;
            if (waiting.isEmpty()) {
                queues.remove(lock, this);
            } else {
                list();
            }
        }
    }
}
