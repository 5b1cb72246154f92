package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.benchmarks.scenario.Bench;
import io.distributedlock.benchmarks.scenario.Scenario;
import io.distributedlock.benchmarks.server.Servers;
import io.distributedlock.testserver.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Prints the table "How cost grows". Each part has a new server and a new JVM for each store, so a row that fails or
 * hangs affects no other part or store.
 */
public final class Growth implements Scenario {

    private static final List<String> JVM = List.of("-Xmx2g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration ROW_TIMEOUT = Duration.ofMinutes(2);

    /** Starts nothing yet. */
    public Growth() {}

    @Override
    public String name() {
        return "growth";
    }

    @Override
    public String description() {
        return "How cost grows with waiters, instances and names. The table is in growth.md.";
    }

    @Override
    public Set<Store> stores() {
        return Set.of();
    }

    @Override
    public List<Row> run(Bench bench) throws IOException {
        GrowthOptions options = GrowthOptions.from(System.getProperties());
        Table table = new Table(bench.options().output().resolve("growth.md"), bench.progress());
        for (Part part : options.parts()) {
            for (Store store : options.stores()) {
                measure(bench, options, part, store, table);
            }
        }
        return table.summary();
    }

    private static void measure(Bench bench, GrowthOptions options, Part part, Store store, Table table)
            throws IOException {
        List<Integer> left = new ArrayList<>(options.sizesOf(part));
        Duration timeout = ROW_TIMEOUT.plusSeconds(part == Part.NAMES ? options.namesSeconds() : 0);
        try (Servers servers = new Servers(bench.options().network())) {
            Optional<String> missing = servers.missing(store);
            if (missing.isPresent()) {
                table.add(store, Line.withoutFigures(part.word(), "not measured: " + missing.get(), false));
                return;
            }
            List<String> arguments = new ArrayList<>(
                    List.of(store.name(), servers.address(store), part.name(), "" + options.namesSeconds()));
            left.forEach(size -> arguments.add(size.toString()));
            try (ChildJvm jvm = ChildJvm.start(JVM, GrowthMain.class, arguments.toArray(String[]::new))) {
                while (!left.isEmpty()) {
                    table.add(store, Line.decode(jvm.awaitLine(Line::isEncoded, timeout)));
                    left.removeFirst();
                }
            }
        } catch (Exception | AssertionError e) { // ChildJvm reports a timeout as an AssertionError
            e.printStackTrace();
            String reason = "failed: " + e.toString().lines().findFirst().orElse("");
            for (int size : left) {
                table.add(store, Line.withoutFigures(Line.load(part, size), reason, true));
            }
        }
    }
}
