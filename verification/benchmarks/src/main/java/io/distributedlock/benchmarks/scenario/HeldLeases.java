package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Measures the cost of holding and renewing many leases in an otherwise idle JVM.
 *
 * @param name the scenario's name
 * @param count the number of leases
 */
record HeldLeases(String name, int count) implements Scenario {

    private static final Set<String> COMPARED = Set.of("ours-redis", "redisson");

    @Override
    public String description() {
        return ("%d leases of 15 s, held by an otherwise idle JVM for three renewal periods."
                        + " CPU is the client's usage of one core;"
                        + " commands are counted by the server, including those in scripts.")
                .formatted(count);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {

        List<Row> rows = new ArrayList<>();

        for (Adapter adapter : bench.adapters(Store.REDIS, each -> COMPARED.contains(each.name()))) {
            try (Holding holding = new Holding(bench, adapter, name)) {
                holding.measure(count);
                rows.add(new Row(adapter.name(), holding.metrics(), holding.violations(), holding.remark()));
            }
        }
        return rows;
    }
}
