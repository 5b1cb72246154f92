package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.support.Alarms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmsTests {

    private final ManualTime time = new ManualTime();
    private final Alarms alarms = new Alarms(time, time.clock()::nanos);
    private final List<String> rung = new ArrayList<>();

    @Test
    void alarmsRingAtTheirTimesUnlessCancelled() {
        set(30, "third");
        Alarms.Alarm second = set(20, "second");
        set(10, "first");
        second.cancel();

        time.pass(Duration.ofMillis(9));
        assertThat(rung).isEmpty();
        time.pass(Duration.ofMillis(1));
        assertThat(rung).containsExactly("first");
        time.pass(Duration.ofMillis(30));
        assertThat(rung).containsExactly("first", "third");
        assertThat(alarms.size()).isZero();
    }

    @Test
    void alarmThatThrowsDoesNotDropThoseThatAreDueWithIt() {
        alarms.set(Duration.ofMillis(10).toNanos(), () -> {
            throw new OutOfMemoryError("planted");
        });
        set(10, "second");

        time.pass(Duration.ofMillis(10));
        time.pass(Duration.ofMillis(1));

        assertThat(rung).containsExactly("second");
    }

    @Test
    void cancelledAlarmsDoNotAddUp() {
        Alarms.Alarm kept = set(10_000, "kept");
        for (int i = 0; i < 100_000; i++) {
            Alarms.Alarm alarm = set(10_000, "taken back");
            alarm.cancel();
            alarm.cancel();
            assertThat(alarms.size()).isOne();
        }

        time.pass(Duration.ofSeconds(10));
        kept.cancel();

        assertThat(rung).containsExactly("kept");
        assertThat(alarms.size()).isZero();
    }

    @Test
    void cancelledAlarmsWakeNoThread() {
        for (int i = 0; i < 500; i++) {
            set(i + 10, "taken back").cancel();
        }

        time.pass(Duration.ofMillis(10));

        assertThat(alarms.size()).isZero();
    }

    private Alarms.Alarm set(long millis, String name) {
        return alarms.set(Duration.ofMillis(millis).toNanos(), () -> rung.add(name));
    }
}
