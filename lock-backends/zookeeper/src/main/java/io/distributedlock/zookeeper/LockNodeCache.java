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
        private long overflow;
    }

    private final Map<String, Use> claimed = new HashMap<>();

    /** The time since which each node has been idle, oldest first. */
    private final Map<String, Long> idle = new LinkedHashMap<>();

    private final Alarms alarms;
    private final Consumer<String> removal;
    private boolean sweeping;

    /** @param removal deletes a node if it has no children */
    LockNodeCache(Alarms alarms, Consumer<String> removal) {
        this.alarms = alarms;
        this.removal = removal;
    }

    synchronized void claimed(String lock) {
        Use use = claimed.computeIfAbsent(lock, _ -> new Use());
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

    /**
     * Returns the transaction that created a claim with an overflowed number; 0 if the node of a claimed lock is not
     * known to be out of numbers. See {@link Numbering}.
     */
    synchronized long overflow(String lock) {
        Use use = claimed.get(lock);
        return use == null ? 0 : use.overflow;
    }

    synchronized void overflowed(String lock, long overflow) {
        Use use = claimed.get(lock);
        if (use != null) {
            use.overflow = Math.max(use.overflow, overflow);
        }
    }

    /** Forgets this overflow, but not a later one. */
    synchronized void restarted(String lock, long overflow) {
        Use use = claimed.get(lock);
        if (use != null && use.overflow == overflow) {
            use.overflow = 0;
        }
    }

    /** Must be called once for each call of {@link #claimed}. */
    void left(String lock) {
        List<String> superfluous = List.of();
        synchronized (this) {
            Use use = claimed.get(lock);
            if (use == null || --use.claims > 0) {
                return;
            }
            claimed.remove(lock);
            if (use.exists) {
                idle.put(lock, System.nanoTime());
                sweepLater();
                superfluous = takeIdle(idle.size() - MAX_IDLE, 0);
            }
        }
        superfluous.forEach(removal);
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
