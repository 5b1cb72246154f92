package io.distributedlock.spi.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.engine.TestTimer;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** An error is thrown at each step in turn. Every caller gets a result, and the locks stay usable. */
class ErrorTests {

    private static final List<String> LOCKS = List.of("a", "b", "c");

    @Test
    void everyCallerGetsAResultAndTheLocksStayUsable() {
        Run faultless = new Run(0);
        assertThat(faultless.problems()).isEmpty();
        assertThat(faultless.steps).isGreaterThan(100);

        SoftAssertions all = new SoftAssertions();
        for (int step = 1; step <= faultless.steps; step++) {
            Run run = new Run(step);
            List<String> problems = run.problems();
            all.assertThat(problems)
                    .as("step %d of %d, in %s", step, faultless.steps, run.failedIn)
                    .isEmpty();
        }
        all.assertAll();
    }

    private static final class Run extends TestTimer {

        private final SlowStore time = new SlowStore(Duration.ZERO);
        private final Map<String, QueueBackend.Stored> records = new HashMap<>();
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final List<CompletableFuture<?>> replies = new ArrayList<>();
        private final Backend one = new Backend();
        private final Backend two = new Backend();
        private final int failingStep;
        private int steps;
        private boolean isArmed;
        private String failedIn = "";

        Run(int failingStep) {
            this.failingStep = failingStep;
        }

        List<String> problems() {
            List<LockClaim> holders = claims("holder");
            List<LockClaim> waiters = claims("waiter");
            List<LockGrant> grants = new ArrayList<>();
            holders.forEach(claim -> send(() -> one.acquire(claim)).thenAccept(grant -> grant.ifPresent(grants::add)));
            pass(1);
            waiters.forEach(claim -> send(() -> two.acquire(claim)));
            pass(1);
            send(() -> one.renew(grants));
            holders.forEach(claim -> send(() -> one.release(claim, Duration.ZERO)));
            pass(30);
            List<String> problems = new ArrayList<>(unanswered());
            waiters.forEach(claim -> send(() -> two.release(claim, Duration.ZERO)));
            pass(30);
            problems.addAll(unanswered());

            steps = Math.max(steps, failingStep); // no error from here on
            for (LockClaim claim : claims("later")) {
                CompletableFuture<Optional<LockGrant>> grant = one.acquire(claim);
                pass(1);
                if (grant.getNow(Optional.empty()).isEmpty() || one.isQueued(claim.name())) {
                    problems.add("lock " + claim.name() + " is unusable");
                }
            }
            return problems;
        }

        private List<String> unanswered() {
            return replies.stream().allMatch(CompletableFuture::isDone) ? List.of() : List.of("a caller has no result");
        }

        private static List<LockClaim> claims(String holder) {
            return LOCKS.stream()
                    .map(name -> LockClaim.exclusive(
                                    name, holder + name, Duration.ofHours(1), new HolderInfo("shop", "one", "main"))
                            .withWaitTime(Duration.ofSeconds(20)))
                    .toList();
        }

        private <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
            isArmed = true;
            CompletableFuture<T> reply;
            try {
                reply = request.get();
            } catch (OutOfMemoryError e) {
                reply = CompletableFuture.failedFuture(e);
            }
            isArmed = false;
            replies.add(reply);
            return reply;
        }

        private void pass(int seconds) {
            for (int i = 0; i < seconds; i++) {
                isArmed = true;
                while (!tasks.isEmpty()) {
                    try {
                        tasks.remove().run();
                    } catch (OutOfMemoryError _) {
                        // An executor replaces its thread.
                    }
                }
                isArmed = false;
                time.advance(Duration.ofSeconds(1));
            }
        }

        private void step(String name) {
            if (isArmed && ++steps == failingStep) {
                failedIn = name;
                throw new OutOfMemoryError("in " + name);
            }
        }

        private long nanoTime() {
            step("the clock");
            return time.nanoTime();
        }

        @Override
        public void execute(Runnable task) {
            step("the executor");
            tasks.add(task);
        }

        @Override
        public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
            step("the timer");
            return time.schedule(task, delay, unit);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return schedule(Executors.callable(task), delay, unit);
        }

        private final class Backend extends QueueBackend {

            Backend() {
                super(Run.this, Run.this::nanoTime, List.<Executor>of(Run.this));
            }

            @Override
            protected Stored read(String name) {
                step("read");
                Stored stored = records.getOrDefault(name, new Stored(0, "", 0, 0));
                return new Stored(stored.version(), stored.queue(), stored.written(), micros());
            }

            @Override
            protected OptionalLong write(Write write) {
                if (read(write.name()).version() != write.expected()) {
                    return OptionalLong.empty();
                }
                records.put(write.name(), new Stored(write.version(), write.queue(), micros(), micros()));
                step("the reply to a write");
                return OptionalLong.of(micros());
            }

            private long micros() {
                return time.wallMillis() * 1000;
            }

            @Override
            protected boolean supportsBatches() {
                step("supportsBatches");
                return true;
            }

            @Override
            protected void notifyWaiter(String name, String other, String holder) {
                step("notifyWaiter");
            }

            @Override
            protected Duration pollInterval(int place) {
                step("pollInterval");
                return Duration.ofSeconds(1);
            }

            @Override
            protected void forgotten(LockClaim claim) {
                step("forgotten");
            }

            @Override
            public String description() {
                return "a map";
            }
        }
    }
}
