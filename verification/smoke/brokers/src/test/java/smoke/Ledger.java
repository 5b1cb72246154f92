package smoke;

import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** The work of a listener: it counts the events of each order, and loses updates if two of them overlap. */
final class Ledger {

    final Map<String, Integer> counts = new ConcurrentHashMap<>();
    final Queue<OrderEvent> booked = new ConcurrentLinkedQueue<>();

    void book(OrderEvent event) {
        int before = counts.getOrDefault(event.orderId(), 0);
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        counts.put(event.orderId(), before + 1);
        booked.add(event);
    }

    void clear() {
        counts.clear();
        booked.clear();
    }
}
