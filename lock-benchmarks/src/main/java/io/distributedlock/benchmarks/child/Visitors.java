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

/** Callers that add 1 under a lock while something fails, each under a separate lock. */
final class Visitors {

    private static final long RETRY_MILLIS = 100;

    private final Clients clients;
    private final Map<String, List<Visitor>> all = new HashMap<>();
    private final CountDownLatch farewell = new CountDownLatch(1);

    Visitors(Clients clients) {
        this.clients = clients;
    }

    /** Makes callers, and connects their client. Arguments: adapter, how many, directory of their ledgers. */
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

    /** All ask once for their locks, and keep them until they are told to leave. */
    String stay(List<String> arguments) {
        start(Visitor::stay);
        return "";
    }

    /** All ask until they get their locks, and do not keep them. */
    String pass(List<String> arguments) {
        start(Visitor::pass);
        return "";
    }

    private void start(Step step) {
        all.values()
                .forEach(visitors -> visitors.forEach(visitor ->
                        Threads.platform().newThread(() -> visitor.run(step)).start()));
    }

    /** Answers how many of those who stay have neither got their locks nor given up. */
    String undecided(List<String> arguments) {
        return Long.toString(all.values().stream()
                .flatMap(List::stream)
                .filter(visitor -> visitor.decided.getCount() > 0)
                .count());
    }

    /** Tells all to leave, and waits for them. Argument: for how many seconds at most. */
    String leave(List<String> arguments) throws InterruptedException {
        farewell.countDown();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments.get(0)));
        for (List<Visitor> visitors : all.values()) {
            for (Visitor visitor : visitors) {
                visitor.gone.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
        return "";
    }

    /** Answers what happened to the callers of an adapter, and the first of their failures. Argument: adapter. */
    String report(List<String> arguments) {
        List<Visitor> visitors = all.getOrDefault(arguments.get(0), List.of());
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
            add(mutex.acquire(), farewell);
        }

        void pass() throws Exception {
            while (true) {
                long token;
                try {
                    token = mutex.acquire();
                } catch (Exception e) {
                    // Taken, or the store does not reply.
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
