package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.LockLoad;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.benchmarks.server.CommandCounts;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Many threads wait for a held lock, then each acquires and releases it.
 *
 * @param name the scenario's name
 * @param waiters the number of waiting threads
 */
record Waiting(String name, int waiters) implements Scenario {

    private static final int CLIENTS = 8;

    /** A turn lasts until the queue has drained, which is slow for locks that poll. */
    private static final int MAX_ROUNDS = 3;

    @Override
    public String description() {
        return ("One holder and %d waiting threads across %d clients."
                        + " After the release, each waiter acquires and immediately releases the lock."
                        + " Hand-offs per second are compared with the serial baseline,"
                        + " and commands per hand-off are counted.")
                .formatted(waiters, CLIENTS);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        Adapter baseline = Adapters.baseline(Store.REDIS);
        Map<String, Drain> drains = new LinkedHashMap<>();
        try (OpenClients clients = new OpenClients(bench);
                CommandCounts counts = new CommandCounts(bench.servers().address(Store.REDIS))) {
            LockLoad serial =
                    new LockLoad(Threads.platform(), 1, bench.options().seconds(), 0);
            LockClient baselineClient = clients.of(baseline);
            List<Turn> turns = new ArrayList<>();
            turns.add(new Turn(baseline.name(), () -> serial.onOneName(baselineClient, name + ":baseline")));
            for (Adapter adapter : bench.adaptersThatWait(Store.REDIS)) {
                List<LockClient> adapterClients = new ArrayList<>();
                for (int i = 0; i < CLIENTS; i++) {
                    adapterClients.add(clients.of(adapter));
                }
                Drain drain = new Drain(adapterClients, name + ":" + adapter.name(), waiters, counts);
                drains.put(adapter.name(), drain);
                turns.add(new Turn(adapter.name(), drain::slice));
            }
            Rounds rounds = Rounds.run(1, Math.min(MAX_ROUNDS, bench.options().rounds()), turns, bench.progress());
            return Ratios.toBaseline(rounds, baseline.name()).rows(false).stream()
                    .map(row -> withCommands(row, drains.get(row.adapter())))
                    .toList();
        }
    }

    private static Row withCommands(Row row, @Nullable Drain drain) {
        if (drain == null) {
            return row;
        }
        Map<Metric, Statistics> metrics = new EnumMap<>(row.metrics());
        metrics.put(Metric.COMMANDS_PER_HAND_OFF, Statistics.of(drain.commandsPerHandOff()));

        return new Row(row.adapter(), metrics, row.violations(), row.remark());
    }
}
