package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.annotated.Payments;
import io.distributedlock.benchmarks.annotated.Shop;
import io.distributedlock.benchmarks.measure.Load;
import io.distributedlock.benchmarks.measure.Slice;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.testserver.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Calls of an annotated method in Redis, each with a new name. The ratio is our throughput divided by that of the same
 * method with Redisson.
 *
 * @param callers how many calls run at a time
 */
record AnnotatedCalls(String name, Kind kind, int callers) implements Scenario {

    enum Kind {
        BLOCKING,
        MONO,
        /** Like {@link #MONO}, but each turn has a new JVM. */
        COLD
    }

    @Override
    public String description() {
        String calls = switch (kind) {
            case BLOCKING -> "An annotated method";
            case MONO -> "An annotated Mono";
            case COLD -> "The first calls of an annotated Mono in a new JVM";
        };
        return "%s, %d at a time. Compared with Redisson.".formatted(calls, callers);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        String address = bench.servers().address(Store.REDIS);
        Stream<String> libraries = Stream.of(Shop.REDISSON, Shop.OURS);
        if (kind == Kind.COLD) {
            return rows(bench, 0, libraries.map(library -> new Turn(library, () -> inNewJvm(address, library))));
        }
        try (Shop shop = new Shop(address)) {
            AtomicLong orders = new AtomicLong();
            double seconds = bench.options().seconds();
            return rows(
                    bench,
                    Rounds.WARM_UPS,
                    libraries.map(library -> new Turn(library, () -> call(shop.payments(library), orders, seconds))));
        }
    }

    private static List<Row> rows(Bench bench, int warmUps, Stream<Turn> turns) throws Exception {
        Rounds rounds = Rounds.run(warmUps, bench.options().rounds(), turns.toList(), bench.progress());
        return Ratios.toBaseline(rounds, Shop.REDISSON).rows(false);
    }

    private Slice call(Payments payments, AtomicLong orders, double seconds) {
        return kind == Kind.MONO
                ? Payments.keepPaying(payments, callers, orders, seconds)
                : Load.run(Threads.platform(), callers, _ -> () -> payments.pay(orders.incrementAndGet()), seconds);
    }

    private static Slice inNewJvm(String address, String library) throws IOException {
        try (ChildJvm jvm =
                ChildJvm.start(List.of("--enable-native-access=ALL-UNNAMED"), Shop.class, address, library)) {
            return Slice.fromLine(jvm.awaitLine(line -> line.startsWith("="), Duration.ofMinutes(2))
                    .substring(1));
        }
    }
}
