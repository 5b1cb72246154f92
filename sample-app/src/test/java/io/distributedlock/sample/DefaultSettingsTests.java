package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("timing")
@ExtendWith(OutputCaptureExtension.class)
class DefaultSettingsTests {

    @Test
    void shopStartsAndSellsWithoutAWarning(@TempDir Path data, CapturedOutput output) {
        try (Instance instance = Instance.start(data)) {
            Shopper shopper = new Shopper(instance.port());

            // A lease that is shorter than configured is logged when it is renewed.
            assertThat(shopper.post("/orders/1/pay?takes=6s").statusCode()).isEqualTo(200);
            assertThat(shopper.post("/stock/chair/reserve").statusCode()).isEqualTo(201);
            assertThat(output.getAll().lines())
                    .filteredOn(line -> !line.endsWith("ignores them: [lock.released]")) // CI's option for other tests
                    .noneMatch(line -> line.contains(" WARN ") || line.contains("has a lease of"));
        }
    }
}
