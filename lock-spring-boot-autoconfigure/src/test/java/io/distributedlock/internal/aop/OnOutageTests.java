package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockException;
import io.distributedlock.LockListener;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.OnOutage;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.testkit.FaultyLockBackend;
import io.distributedlock.testkit.FaultyLockBackend.Fault;
import io.distributedlock.testkit.FaultyLockBackend.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

@SuppressWarnings("this-escape") // the listener is created only when a test runs
public class OnOutageTests {

    static class Catalog {

        @DistributedLock(name = "catalog:#{#id}", onOutage = OnOutage.RUN)
        public String refresh(long id) {
            return "refreshed";
        }

        @DistributedLock(name = "future", onOutage = OnOutage.RUN)
        public CompletableFuture<String> refreshLater() {
            return CompletableFuture.completedFuture("refreshed");
        }

        @DistributedLock(name = "mono", onOutage = OnOutage.RUN)
        public Mono<String> refreshOnSubscription() {
            return Mono.just("refreshed");
        }

        @DistributedLock("export")
        public Mono<String> export() {
            return Mono.just("exported");
        }

        @DistributedLock(name = "nested", onOutage = OnOutage.RUN)
        public String failInside(List<String> runs) {
            runs.add("ran");
            throw new LockBackendException("inner", "Another lock failed", null, true);
        }

        @DistributedLock(
                name = "price",
                onOutage = OnOutage.FALLBACK,
                onContention = OnContention.FALLBACK,
                fallback = "cached")
        public String price() {
            return "fresh";
        }

        String cached(LockException cause) {
            return cause.getClass().getSimpleName();
        }

        @DistributedLock(name = "report", onContention = OnContention.SKIP)
        public String report() {
            return "sent";
        }
    }

    static class Payments {

        @DistributedLock(name = "order", guarantee = Guarantee.CORRECTNESS, onOutage = OnOutage.RUN)
        public void pay() {}
    }

    static class WrongFallback {

        @DistributedLock(name = "price", onOutage = OnOutage.FALLBACK, fallback = "cached")
        public void price() {}

        void cached(LockNotAcquiredException cause) {}
    }

    private final List<String> bypassed = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = Locking.application(Catalog.class)
            .withBean(LockListener.class, () -> new LockListener() {
                @Override
                public void bypassed(String template) {
                    bypassed.add(template);
                }
            });

    /** Makes the application's store unreachable. */
    public static ApplicationContextRunner withoutStore(ApplicationContextRunner application) {
        return application.withBean(FaultyLockBackend.class, () -> {
            FaultyLockBackend store = new FaultyLockBackend(new InMemoryLockBackend());
            store.inject(Operation.ACQUIRE, Fault.NOT_SENT, Integer.MAX_VALUE);
            return store;
        });
    }

    /** Each call retries for 3 s, so they run concurrently. */
    private static List<CompletableFuture<String>> concurrently(Stream<Supplier<String>> calls) {
        return calls.map(call -> CompletableFuture.supplyAsync(call, task -> new Thread(task).start()))
                .toList();
    }

    @Test
    void callsDoWhatTheirAnnotationsSay() {
        withoutStore(application).run(context -> {
            Catalog catalog = context.getBean(Catalog.class);
            Duration timeout = Duration.ofMinutes(1);

            List<CompletableFuture<String>> calls = concurrently(Stream.of(
                    () -> catalog.refresh(7),
                    () -> catalog.refreshLater().join(),
                    () -> catalog.refreshOnSubscription().block(),
                    catalog::price,
                    catalog::report,
                    () -> catalog.export().block()));

            calls.subList(0, 3)
                    .forEach(call -> assertThat(call).succeedsWithin(timeout).isEqualTo("refreshed"));
            assertThat(calls.get(3)).succeedsWithin(timeout).isEqualTo("LockBackendException");
            calls.subList(4, 6)
                    .forEach(call -> assertThat(call)
                            .failsWithin(timeout)
                            .withThrowableThat()
                            .withCauseInstanceOf(LockBackendException.class));
            assertThat(bypassed).containsExactlyInAnyOrder("catalog:#{#id}", "future", "mono");
        });
    }

    @Test
    void callThatBeginsInAKnownOutageDoesNotWait() {
        withoutStore(application).withPropertyValues("lock.wait-time=1h").run(context -> {
            Catalog catalog = context.getBean(Catalog.class);
            LockManager locks = context.getBean(LockManager.class);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> catchThrowable(() -> locks.tryAcquire(LockRequest.of("first")))
                                    instanceof LockBackendException store
                            && store.isOutage());

            List<CompletableFuture<String>> calls = concurrently(Stream.of(
                    () -> catalog.refresh(7),
                    () -> catalog.refresh(7),
                    () -> catalog.refreshLater().join(),
                    () -> catalog.refreshOnSubscription().block(),
                    catalog::price));

            calls.forEach(call -> assertThat(call).succeedsWithin(Duration.ofMinutes(1)));
        });
    }

    @Test
    void contentionAShutdownAndFailuresOfTheMethodAreNoOutage() {
        application.run(context -> {
            Catalog catalog = context.getBean(Catalog.class);
            LockManager locks = context.getBean(LockManager.class);
            List<String> runs = new CopyOnWriteArrayList<>();

            try (var _ = Locking.anotherHolderOf("catalog:7", locks);
                    var _ = Locking.anotherHolderOf("price", locks)) {
                assertThatThrownBy(() -> catalog.refresh(7)).isInstanceOf(LockNotAcquiredException.class);
                assertThat(catalog.price()).isEqualTo("LockNotAcquiredException");
            }
            assertThatThrownBy(() -> catalog.failInside(runs)).hasMessage("Another lock failed");
            ((LockEngine) locks).stop();
            assertThatThrownBy(() -> catalog.refresh(7)).hasMessageContaining("shut down");
            assertThatThrownBy(catalog::price).hasMessageContaining("shut down");

            assertThat(runs).hasSize(1);
            assertThat(bypassed).isEmpty();
        });
    }

    @Test
    void correctnessWithRunFailsAtStartup() {
        Locking.application(Payments.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("onOutage = RUN lets some run without the lock"));
    }

    @Test
    void fallbackThatCannotTakeTheExceptionFailsAtStartup() {
        Locking.application(WrongFallback.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("optionally a LockBackendException after them"));
    }
}
