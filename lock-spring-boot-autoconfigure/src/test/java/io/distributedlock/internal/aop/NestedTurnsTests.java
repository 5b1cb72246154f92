package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Parallel calls inside a locked method take turns, and streams that ordinary code combines with them do not stall. */
class NestedTurnsTests {

    /** Shorter than the minute after which a stalled call fails. */
    private static final Duration SOON = Duration.ofSeconds(30);

    @DistributedLock(name = "order", waitTime = "0")
    static class Orders {

        public <T> Mono<T> mono(Supplier<Mono<T>> work) {
            return work.get();
        }

        public <T> Flux<T> flux(Supplier<Flux<T>> work) {
            return work.get();
        }

        public CompletableFuture<?> future(Supplier<CompletableFuture<?>> work) {
            return work.get();
        }

        public int blocking(int item) {
            return item;
        }
    }

    private final AtomicInteger counter = new AtomicInteger();

    private static void withOrders(Consumer<Orders> test) {
        Locking.application(Orders.class).run(context -> test.accept(context.getBean(Orders.class)));
    }

    private Mono<Integer> increment() {
        return Mono.fromSupplier(counter::get)
                .delayElement(Duration.ofMillis(10))
                .doOnNext(read -> counter.set(read + 1));
    }

    @Test
    void parallelMonosLoseNoUpdate() {
        withOrders(orders -> orders.flux(() -> Flux.range(0, 8).flatMap(_ -> orders.mono(this::increment)))
                .blockLast(SOON));

        assertThat(counter).hasValue(8);
    }

    @Test
    void parallelFuturesLoseNoUpdate() {
        withOrders(orders -> assertThat(orders.future(() -> CompletableFuture.allOf(
                        Stream.generate(() -> orders.future(() -> increment().toFuture()))
                                .limit(8)
                                .toArray(CompletableFuture[]::new))))
                .succeedsWithin(SOON));

        assertThat(counter).hasValue(8);
    }

    @Test
    void parallelStreamsLoseNoUpdate() {
        withOrders(orders -> {
            Flux<Integer> twice = orders.flux(() -> Flux.concat(increment(), increment()));
            orders.mono(() -> Flux.merge(twice, twice, twice).then()).block(SOON);
        });

        assertThat(counter).hasValue(6);
    }

    @Test
    @Tag("integrations")
    void callsInOneReactiveTransactionDoNotWaitForItsCommit() {
        Locking.application(Orders.class, ReactiveTransactionTests.Database.class)
                .run(context -> {
                    Orders orders = context.getBean(Orders.class);
                    Mono<Integer> twice = orders.mono(this::increment).then(orders.mono(this::increment));

                    orders.mono(() -> TransactionalOperator.create(context.getBean(ReactiveTransactionManager.class))
                                    .transactional(twice))
                            .block(SOON);
                });

        assertThat(counter).hasValue(2);
    }

    @Test
    void streamGivesUpItsTurnWhenItsDemandIsUsedUp() {
        withOrders(orders -> orders.flux(
                        () -> orders.flux(() -> Flux.range(0, 8)).concatMap(_ -> orders.mono(this::increment)))
                .blockLast(SOON));

        assertThat(counter).hasValue(8);
    }

    @Test
    void streamDoesNotHoldUpTheCallsForItsElements() {
        withOrders(orders -> {
            Flux<Integer> events = orders.flux(() -> Flux.range(0, 3).concatWith(Mono.never()));

            orders.mono(() -> events.flatMap(_ -> orders.mono(this::increment)).elementAt(2))
                    .block(SOON);

            assertThat(counter).hasValue(3);
        });
    }

    @Test
    void streamDoesNotHoldUpABlockingCallForItsElements() {
        withOrders(orders -> assertThat(orders.mono(() -> orders.flux(() -> Flux.range(0, 3))
                                .map(orders::blocking)
                                .collectList())
                        .block(SOON))
                .containsExactly(0, 1, 2));
    }
}
