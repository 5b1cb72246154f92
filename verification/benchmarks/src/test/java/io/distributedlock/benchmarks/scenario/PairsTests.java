package io.distributedlock.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timing")
class PairsTests {

    @Test
    void reportsTheViolationsOfItsLoad() {
        Options options = new Options(List.of(), List.of(), 1, 2, Duration.ZERO, Path.of("unused"));
        LockClient client = new RepeatsItsToken();
        Adapter adapter = new Adapter("broken", Store.REDIS, Set.of(Adapter.Trait.TOKENS), _ -> client);

        Row row = Pairs.withCosts(() -> 0, options, adapter, client, new EnumMap<>(Metric.class));

        assertThat(row.violations()).isPositive();
        assertThat(row.remark()).contains("token");
    }

    private static final class RepeatsItsToken implements LockClient, Mutex {

        @Override
        public Mutex mutex(String name) {
            return this;
        }

        @Override
        public long acquire() {
            return 7;
        }

        @Override
        public void release() {}

        @Override
        public void close() {}
    }
}
