package smoke;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/** The shop's records, and a payment provider that charges at once, but replies only when the test lets it. */
class Carts {

    /** What a job waits for under its lock. */
    final AtomicReference<CompletableFuture<Void>> report = new AtomicReference<>(CompletableFuture.allOf());

    private final Set<String> shipped = ConcurrentHashMap.newKeySet();
    private final Map<String, CompletableFuture<String>> awaited = new ConcurrentHashMap<>();
    private final Set<String> paid = ConcurrentHashMap.newKeySet();
    private final List<String> charges = new CopyOnWriteArrayList<>();
    private final Map<String, CompletableFuture<String>> replies = new ConcurrentHashMap<>();

    boolean isPaid(String cart) {
        return paid.contains(cart);
    }

    CompletableFuture<String> charge(String cart) {
        CompletableFuture<String> reply = replies.computeIfAbsent(cart, first -> new CompletableFuture<>());
        CompletableFuture<String> copy = reply.copy();
        awaited.put(cart, copy);
        charges.add(cart);
        return copy;
    }

    /** Blocks, and stops at an interrupt. */
    String pay(String cart) {
        try {
            return isPaid(cart) ? "already paid" : record(charge(cart).get());
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isAbandoned(String cart) {
        return awaited.get(cart).isCancelled();
    }

    String ship(String cart) {
        shipped.add(cart);
        return "shipped";
    }

    boolean isShipped(String cart) {
        return shipped.contains(cart);
    }

    String record(String cart) {
        paid.add(cart);
        return "paid";
    }

    int charges(String cart) {
        return Collections.frequency(charges, cart);
    }

    void reply(String cart) {
        replies.get(cart).complete(cart);
    }
}
