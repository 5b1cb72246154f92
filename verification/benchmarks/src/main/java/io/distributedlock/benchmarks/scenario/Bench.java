package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.server.Servers;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The environment that scenarios run in.
 *
 * @param options the options of the run
 * @param servers the stores
 * @param contenders the child JVMs, for scenarios that use them
 * @param progress receives progress messages
 */
public record Bench(Options options, Servers servers, Contenders contenders, Consumer<String> progress) {

    /** Returns the selected adapters of a store that match a filter, in report order and without baselines. */
    public List<Adapter> adapters(Store store, Predicate<Adapter> filter) {
        return Adapters.all().stream()
                .filter(adapter -> adapter.store() == store)
                .filter(adapter -> !adapter.has(Adapter.Trait.BASELINE))
                .filter(adapter ->
                        options.adapters().isEmpty() || options.adapters().contains(adapter.name()))
                .filter(filter)
                .toList();
    }

    /** Returns the selected adapters of a store whose callers can wait for a lock. */
    List<Adapter> adaptersThatWait(Store store) {
        return adapters(store, adapter -> adapter.has(Adapter.Trait.WAITS));
    }

    LockClient open(Adapter adapter) throws Exception {
        return adapter.open(servers.address(adapter.store()));
    }
}
