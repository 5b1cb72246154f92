package io.distributedlock.benchmarks.annotated;

import io.distributedlock.benchmarks.measure.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Empty methods that lock their order. */
public interface Payments {

    /** Blocks until it has acquired and released the lock. */
    void pay(long order);

    /** Emits the order when it has released the lock. */
    Mono<Long> payLater(long order);

    /** Keeps some calls of {@link #payLater} running, each for a new order, and blocks no thread for them. */
    static Slice keepPaying(Payments payments, int callers, AtomicLong orders, double seconds) {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        Long calls = Flux.range(0, callers)
                .flatMap(
                        _ -> Mono.defer(() -> payments.payLater(orders.incrementAndGet()))
                                .repeat(() -> System.nanoTime() - end < 0),
                        callers)
                .count()
                .block(Duration.ofMinutes(2));
        return new Slice(seconds, List.of(Objects.requireNonNull(calls)), 0, "");
    }
}
