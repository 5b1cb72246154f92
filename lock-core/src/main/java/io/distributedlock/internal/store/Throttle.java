package io.distributedlock.internal.store;

import io.distributedlock.internal.CpuShortage;
import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Limits a client's unanswered claims while this JVM is short of CPU time. The client's thread then gets no more of it
 * than each busy thread, and a renewal would wait behind all claims until its lease had expired. It takes no monitor,
 * because a thread that is preempted in one keeps it for seconds.
 */
public final class Throttle {

    private static final int MAX_UNANSWERED = 4;

    /** As long as replies are faster, the CPU time is not measured. */
    private static final long SLOW_NANOS = Duration.ofMillis(100).toNanos();

    /** After this time, a caller's timeout applies again. */
    private static final long LONGEST_NANOS = 2 * CpuShortage.MAX_POSTPONEMENT.toNanos();

    private final Environment environment;
    private final BiConsumer<Long, Runnable> timer;
    private final Queue<Runnable> heldBack = new ConcurrentLinkedQueue<>();

    /** By lock, the arrival of a request that was held back and has no reply yet. */
    private final Map<String, Long> delayedSince = new ConcurrentHashMap<>();

    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicBoolean isPolling = new AtomicBoolean();

    /** When the request was sent that was answered last, or the first one after a time without any. */
    private volatile long lastSent;

    /** @param timer runs a task after a delay in nanoseconds */
    public Throttle(Environment environment, BiConsumer<Long, Runnable> timer) {
        this.environment = environment;
        this.timer = timer;
    }

    /** Sends a request for a lock, now or later. */
    public <T> CompletableFuture<T> send(String name, Supplier<CompletableFuture<T>> request) {
        if (heldBack.isEmpty() && !isCongested()) {
            return sendNow(request);
        }
        Long since = environment.nanoTime();
        delayedSince.put(name, since);
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> reply = turn.thenCompose(_ -> sendNow(request));
        heldBack.add(() -> turn.complete(true));
        sendHeldBack(); // the last reply may have come meanwhile
        pollLater();
        return reply.whenComplete((_, _) -> delayedSince.remove(name, since));
    }

    /** See {@code LockBackend#isQueued}. */
    public boolean delays(String name) {
        Long since = delayedSince.get(name);
        return since != null
                && environment.nanoTime() - since < LONGEST_NANOS
                && environment.cpuShortage().isPresent();
    }

    private boolean isCongested() {
        return unanswered.get() >= MAX_UNANSWERED
                && environment.nanoTime() - lastSent > SLOW_NANOS
                && !environment.cpuShortage().isRuledOut();
    }

    private <T> CompletableFuture<T> sendNow(Supplier<CompletableFuture<T>> request) {
        long sent = environment.nanoTime();
        if (unanswered.getAndIncrement() == 0) {
            lastSent = sent;
        }
        CompletableFuture<T> reply = Requests.send(request);
        if (reply.isDone()) {
            unanswered.decrementAndGet(); // the loop that has sent it goes on; a recursion could be very deep
            return reply;
        }
        return reply.whenComplete((_, _) -> {
            lastSent = sent;
            unanswered.decrementAndGet();
            sendHeldBack();
        });
    }

    private void sendHeldBack() {
        while (!heldBack.isEmpty()
                && (unanswered.get() < MAX_UNANSWERED
                        || environment.cpuShortage().isRuledOut())) {
            sendNext();
        }
    }

    private void sendNext() {
        Runnable next = heldBack.poll();
        if (next != null) {
            next.run();
        }
    }

    /**
     * Notices the end of the shortage. Each poll sends at least one request, since the others may never be answered.
     */
    private void pollLater() {
        if (!heldBack.isEmpty() && !isPolling.getAndSet(true)) {
            boolean isShort = environment.cpuShortage().isPresent();
            timer.accept((isShort ? Duration.ofSeconds(5) : CpuShortage.POLL_INTERVAL).toNanos(), () -> {
                isPolling.set(false);
                if (isShort) {
                    sendNext();
                }
                sendHeldBack();
                pollLater();
            });
        }
    }
}
