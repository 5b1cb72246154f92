package io.distributedlock.spi.queue;

import io.distributedlock.engine.TestTimer;
import io.distributedlock.internal.Environment;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A store with one record, in virtual time, whose reads and writes have latency and therefore overlap. Each instance
 * blocks on a dedicated thread, but only one thread runs at a time, so a run is deterministic.
 */
final class SlowStore extends TestTimer implements Environment {

    private static final long EPOCH_MICROS = 1_800_000_000_000_000L;

    private final Queue<Event<?>> events = new PriorityQueue<>(
            Comparator.<Event<?>>comparingLong(event -> event.at).thenComparingLong(event -> event.order));
    private final Map<String, Instance> instances = new HashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore mainTurn = new Semaphore(0);
    private final Random random = new Random(1);
    private final long roundTripNanos;
    private Stored record = new Stored(0, "", 0, 0);
    private long now;
    private long scheduled;

    int requests;
    int conflicts;

    /** Whether a waiter is notified of its grant. If not, it only polls. */
    boolean notifies = true;

    SlowStore(Duration roundTrip) {
        roundTripNanos = roundTrip.toNanos();
    }

    Instance newInstance() {
        Instance backend = new Instance(new Stripe());
        instances.put(backend.instance, backend);
        return backend;
    }

    void advance(Duration time) {
        long until = now + time.toNanos();
        while (!events.isEmpty() && events.element().at <= until) {
            Event<?> event = events.remove();
            now = event.at;
            event.run();
        }
        now = until;
    }

    void after(Duration time, Runnable task) {
        var _ = schedule(task, time.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void shutdown() {
        threads.forEach(Thread::interrupt);
    }

    final class Instance extends QueueBackend {

        private final Stripe stripe;

        private Instance(Stripe stripe) {
            super(SlowStore.this, SlowStore.this, List.of(stripe));
            this.stripe = stripe;
        }

        void crash() {
            stripe.crashed = true;
        }

        @Override
        protected Stored read(String name) {
            requests++;
            stripe.travel();
            Stored found = new Stored(record.version(), record.queue(), record.written(), micros());
            stripe.travel();
            return found;
        }

        @Override
        protected OptionalLong write(Write write) {
            requests++;
            stripe.travel();
            OptionalLong written = OptionalLong.empty();
            if (write.expected() == record.version()) {
                record = new Stored(write.version(), write.queue(), micros(), micros());
                written = OptionalLong.of(micros());
            } else {
                conflicts++;
            }
            stripe.travel();
            return written;
        }

        @Override
        protected void notifyWaiter(String name, String other, String holder) {
            if (!notifies) {
                return;
            }
            requests++;
            after(Duration.ofNanos(roundTripNanos), () -> instances.get(other).pollNow(holder));
            stripe.travel();
            stripe.travel();
        }

        @Override
        protected Duration pollInterval(int place) {
            return Duration.ofSeconds(1);
        }

        private long micros() {
            return EPOCH_MICROS + now / 1000;
        }

        @Override
        public String description() {
            return "a slow store";
        }
    }

    private final class Stripe implements Executor {

        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final Semaphore turn = new Semaphore(0);
        private boolean crashed;

        Stripe() {
            Thread thread = new Thread(() -> {
                try {
                    awaitTurn();
                    while (true) {
                        while (!tasks.isEmpty()) {
                            tasks.element().run();
                            tasks.remove();
                        }
                        mainTurn.release();
                        awaitTurn();
                    }
                } catch (IllegalStateException _) {
                    // The test has ended.
                }
            });
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (tasks.size() == 1) {
                after(Duration.ZERO, this::resume);
            }
        }

        /** Blocks for the one-way latency to or from the store. */
        void travel() {
            after(Duration.ofNanos(random.nextLong(roundTripNanos / 4, roundTripNanos * 3 / 4)), this::resume);
            mainTurn.release();
            awaitTurn();
        }

        private void resume() {
            if (!crashed) {
                turn.release();
                mainTurn.acquireUninterruptibly();
            }
        }

        /** After {@link #shutdown}, the thread ends without touching the store again. */
        private void awaitTurn() {
            try {
                turn.acquire();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    private final class Event<V> extends FutureTask<V> implements ScheduledFuture<V> {

        private final long at;
        private final long order = scheduled++;

        Event(Callable<V> task, long at) {
            super(task);
            this.at = at;
        }

        @Override
        protected void setException(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(at - now, TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public synchronized <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        Event<V> event = new Event<>(task, now + unit.toNanos(delay));
        events.add(event);
        return event;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public void execute(Runnable task) {
        after(Duration.ZERO, task);
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long wallMillis() {
        return (EPOCH_MICROS + now / 1000) / 1000;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public UUID newId() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    @Override
    public void park(long nanos) {
        throw new UnsupportedOperationException();
    }
}
