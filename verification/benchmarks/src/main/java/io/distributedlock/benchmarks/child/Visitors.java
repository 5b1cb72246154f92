package io.distributedlock.benchmarks.child;

import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.measure.Ledger;
import io.distributedlock.benchmarks.measure.Threads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The callers in a fault trial. Each increments a counter under a separate lock. */
final class Visitors {

    private static final long RETRY_MILLIS = 100;

    private final Clients clients;
    private final Map<String, List<Visitor>> all = new HashMap<>();
    private final CountDownLatch leaveSignal = new CountDownLatch(1);

    Visitors(Clients clients) {
        this.clients = clients;
    }

    /** Creates callers and connects their client. Arguments: adapter, count, ledger directory. */
    String prepare(List<String> arguments) throws Exception {
        String adapter = arguments.get(0);
        LockClient client = clients.of(adapter);
        Mutex first = client.mutex("first:" + UUID.randomUUID());
        first.acquire();
        first.release();
        List<Visitor> visitors = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments.get(1)); i++) {
            String name = adapter + "-" + i;
            visitors.add(new Visitor(client.mutex(name), new Ledger(Path.of(arguments.get(2), name))));
        }
        all.put(adapter, visitors);
        return "";
    }

    /** Each caller makes one attempt to acquire its lock, and holds it until {@link #leave}. */
    String stay(List<String> arguments) {
        start(Visitor::stay);
        return "";
    }

    /** Each caller retries until it acquires its lock, then writes and releases immediately. */
    String pass(List<String> arguments) {
        start(Visitor::pass);
        return "";
    }

    private void start(Step step) {
        all.values()
                .forEach(visitors -> visitors.forEach(visitor ->
                        Threads.platform().newThread(() -> visitor.run(step)).start()));
    }

    /** Replies with the number of callers that have neither acquired their lock nor failed. */
    String undecided(List<String> arguments) {
        return Long.toString(all.values().stream()
                .flatMap(List::stream)
                .filter(visitor -> visitor.decided.getCount() > 0)
                .count());
    }

    /** Tells all callers to finish, and waits for them. Argument: timeout in seconds. */
    String leave(List<String> arguments) throws InterruptedException {
        leaveSignal.countDown();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments.getFirst()));
        for (List<Visitor> visitors : all.values()) {
            for (Visitor visitor : visitors) {
                visitor.gone.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
        return "";
    }

    /** Replies with the outcomes of an adapter's callers and their first failure. Argument: adapter. */
    String report(List<String> arguments) {
        List<Visitor> visitors = all.getOrDefault(arguments.getFirst(), List.of());
        String failure = visitors.stream()
                .map(visitor -> visitor.failure)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
        return visitors.stream().map(visitor -> visitor.visit.toLine()).collect(Collectors.joining(",")) + " "
                + failure.replace('\n', ' ');
    }

    private interface Step {
        void of(Visitor visitor) throws Exception;
    }

    private final class Visitor {

        private final Mutex mutex;
        private final Ledger ledger;
        private final CountDownLatch decided = new CountDownLatch(1);
        private final CountDownLatch gone = new CountDownLatch(1);
        private volatile Visit visit = new Visit(0, 0, false, false);
        private volatile String failure = "";

        Visitor(Mutex mutex, Ledger ledger) {
            this.mutex = mutex;
            this.ledger = ledger;
        }

        void run(Step step) {
            try {
                step.of(this);
            } catch (Exception e) {
                failure = e.toString();
            } finally {
                decided.countDown();
                gone.countDown();
            }
        }

        void stay() throws Exception {
            add(mutex.acquire(), leaveSignal);
        }

        void pass() throws Exception {
            while (true) {
                long token;
                try {
                    token = mutex.acquire();
                } catch (Exception _) {
                    // The lock is held, or the store is unreachable.
                    Thread.sleep(RETRY_MILLIS);
                    continue;
                }
                add(token, new CountDownLatch(0));
                return;
            }
        }

        private void add(long token, CountDownLatch until) throws Exception {
            long granted = System.nanoTime();
            visit = new Visit(granted, 0, false, false);
            ledger.enter(token);
            long number = ledger.number();
            long fenced = ledger.fencedNumber();
            decided.countDown();
            until.await();
            boolean noticedLoss = mutex.isLost();
            ledger.write(number + 1);
            boolean passed = token != Mutex.NO_TOKEN && ledger.write(fenced + 1, token);
            visit = new Visit(granted, System.nanoTime(), noticedLoss, passed);
            mutex.release();
        }
    }
}
