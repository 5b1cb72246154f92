package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Row;
import java.util.List;
import java.util.Set;

/** One kind of load. */
public interface Scenario {

    /** Returns the short name used in options and tables. */
    String name();

    /** Returns the description printed above the scenario's table. */
    String description();

    /** Returns the required stores. The scenario is skipped unless all are available. */
    default Set<Store> stores() {
        return Set.of(Store.REDIS);
    }

    /**
     * Returns whether the scenario uses {@link Contenders}. If not, their JVMs are stopped first so that they do not
     * disturb the measurement.
     */
    default boolean usesContenders() {
        return false;
    }

    /**
     * Runs the scenario.
     *
     * @param bench servers, adapters and options
     * @return a row for each adapter
     * @throws Exception if the scenario cannot be completed
     */
    List<Row> run(Bench bench) throws Exception;
}
