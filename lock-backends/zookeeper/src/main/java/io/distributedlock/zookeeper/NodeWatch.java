package io.distributedlock.zookeeper;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;

/** A one-shot watch on a node. The client restores the watch after a reconnect. */
final class NodeWatch implements Watcher {

    /** What happened to the watched node. */
    enum Notification {
        /** The lock was handed to the next claim. This is signaled by a data change, see {@link Requests#handOff}. */
        HANDED_OFF,
        /** The node was deleted, for any reason. */
        GONE,
        /** The watching session has ended. */
        UNKNOWN
    }

    private final String path;
    private final Consumer<Notification> listener;
    private volatile boolean isSet;

    NodeWatch(String path, Consumer<Notification> listener) {
        this.path = path;
        this.listener = listener;
    }

    CompletableFuture<Reply> set(Requests requests) {
        return requests.watch(path, this).whenComplete((reply, failure) -> isSet = failure == null && reply.isOk());
    }

    /**
     * Removes the watch locally. The server drops it when the node is deleted: it keeps one watch per node and session,
     * which other claims of this instance may still need.
     */
    void cancel(Requests requests) {
        if (isSet) {
            requests.unwatch(path, this);
        }
    }

    @Override
    public void process(WatchedEvent event) {
        if (event.getState() == KeeperState.Expired || event.getState() == KeeperState.Closed) {
            report(Notification.UNKNOWN);
        } else if (event.getType() == EventType.NodeDeleted) {
            report(Notification.GONE);
        } else if (event.getType() == EventType.NodeDataChanged) {
            report(Notification.HANDED_OFF);
        }
    }

    private void report(Notification notification) {
        isSet = false;
        listener.accept(notification);
    }
}
