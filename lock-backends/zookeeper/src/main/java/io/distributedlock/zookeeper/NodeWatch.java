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
    enum News {
        /** The lock was handed to the next claim. This is signaled by a data change, see {@link Requests#handOn}. */
        HANDED_ON,
        /** The node was deleted, for any reason. */
        GONE,
        /** The watching session has ended. */
        UNKNOWN
    }

    private final String path;
    private final Consumer<News> listener;
    private volatile boolean isSet;

    NodeWatch(String path, Consumer<News> listener) {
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
            report(News.UNKNOWN);
        } else if (event.getType() == EventType.NodeDeleted) {
            report(News.GONE);
        } else if (event.getType() == EventType.NodeDataChanged) {
            report(News.HANDED_ON);
        }
    }

    private void report(News news) {
        isSet = false;
        listener.accept(news);
    }
}
