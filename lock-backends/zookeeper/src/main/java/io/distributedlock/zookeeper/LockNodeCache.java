package io.distributedlock.zookeeper;

import io.distributedlock.spi.support.Alarms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Caches which lock nodes (the parents of claims) exist, so that the next claim need not create them, and deletes idle
 * ones. The server also removes empty containers, but only a few thousand per minute.
 */
final class LockNodeCache {

    private static final Duration IDLE = Duration.ofSeconds(1);

    /** The limit on idle nodes: a service that locks each order once never reuses them. */
    private static final int MAX_IDLE = 1000;

    private static final class Use {
        private int claims;
        private boolean exists;
        private boolean outOfNumbers;
    }

    private final Map<String, Use> claimed = new HashMap<>();

    /** The time since which each node has been idle, oldest first. */
    private final Map<String, Long> idle = new LinkedHashMap<>();

    private final Alarms alarms;
    private final Consumer<String> removal;
    private final Consumer<String> replacement;
    private boolean sweeping;

    /**
     * @param removal deletes a node if it has no children
     * @param replacement restarts the numbering of a node if it has no claims
     */
    LockNodeCache(Alarms alarms, Consumer<String> removal, Consumer<String> replacement) {
        this.alarms = alarms;
        this.removal = removal;
        this.replacement = replacement;
    }

    synchronized void claimed(String lock) {
        Use use = claimed.computeIfAbsent(lock, unknown -> new Use());
        use.claims++;
        use.exists |= idle.remove(lock) != null;
    }

    /** Whether the node of a claimed lock existed according to the last reply about it. */
    synchronized boolean exists(String lock) {
        Use use = claimed.get(lock);
        return use != null && use.exists;
    }

    synchronized void seen(String lock, boolean exists) {
        Use use = claimed.get(lock);
        if (use != null) {
            use.exists = exists;
        }
    }

    /** Marks a lock's node to be recreated once the last claim of this instance has left. */
    synchronized void ranOutOfNumbers(String lock) {
        Use use = claimed.get(lock);
        if (use != null) {
            use.outOfNumbers = true;
        }
    }

    /** Must be called once for each call of {@link #claimed}. */
    void left(String lock) {
        List<String> superfluous = List.of();
        boolean outOfNumbers;
        synchronized (this) {
            Use use = claimed.get(lock);
            if (use == null || --use.claims > 0) {
                return;
            }
            claimed.remove(lock);
            outOfNumbers = use.outOfNumbers;
            if (use.exists) {
                idle.put(lock, System.nanoTime());
                sweepLater();
                superfluous = takeIdle(idle.size() - MAX_IDLE, 0);
            }
        }
        superfluous.forEach(removal);
        if (outOfNumbers) {
            replacement.accept(lock);
        }
    }

    private void sweep() {
        List<String> old;
        synchronized (this) {
            sweeping = false;
            old = takeIdle(idle.size(), IDLE.toNanos());
            if (!idle.isEmpty()) {
                sweepLater();
            }
        }
        old.forEach(removal);
    }

    private void sweepLater() {
        if (!sweeping) {
            sweeping = true;
            alarms.set(IDLE.toNanos(), this::sweep);
        }
    }

    private List<String> takeIdle(int most, long idleNanos) {
        List<String> taken = new ArrayList<>();
        long now = System.nanoTime();
        Iterator<Map.Entry<String, Long>> all = idle.entrySet().iterator();
        while (taken.size() < most && all.hasNext()) {
            Map.Entry<String, Long> entry = all.next();
            if (now - entry.getValue() < idleNanos) {
                break;
            }
            taken.add(entry.getKey());
            all.remove();
        }
        return taken;
    }
}
