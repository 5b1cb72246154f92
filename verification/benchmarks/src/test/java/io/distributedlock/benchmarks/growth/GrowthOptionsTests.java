package io.distributedlock.benchmarks.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distributedlock.benchmarks.adapter.Store;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class GrowthOptionsTests {

    private final Properties properties = new Properties();

    @Test
    void blankOptionsHaveTheirDefaultsAndSizesAreSorted() {
        properties.setProperty("bench.growth.stores", "etcd, redis");
        properties.setProperty("bench.growth.parts", "");
        properties.setProperty("bench.growth.names", "50,5");

        GrowthOptions options = GrowthOptions.from(properties);

        assertThat(options.stores()).containsExactly(Store.REDIS, Store.ETCD);
        assertThat(options.parts()).containsExactly(Part.values());
        assertThat(options.sizesOf(Part.NAMES)).containsExactly(5, 50);
        assertThat(options.sizesOf(Part.WAITERS)).containsExactly(200, 2_000);
    }

    @Test
    void anUnknownPartIsRefused() {
        properties.setProperty("bench.growth.parts", "crowd");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> GrowthOptions.from(properties))
                .withMessage("bench.growth.parts must be one or more of [waiters, instances, names], but was [crowd]");
    }

    @Test
    void aSizeMustBePositive() {
        properties.setProperty("bench.growth.waiters", "0");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> GrowthOptions.from(properties))
                .withMessage("bench.growth.waiters takes whole numbers from 1 to 999999999, but was '0'");
    }
}
