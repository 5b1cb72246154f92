package io.distributedlock.internal;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The real measuring thread, with a clock that only it and the test advance. */
class CpuMeterTests {

    private static final Duration STEP = Duration.ofNanos(100_000);

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1_000_000_000L);

    /** The times without a CPU that the thread meets, one after each millisecond of work. */
    private final Queue<Duration> gaps = new ConcurrentLinkedQueue<>();

    private final CpuMeter meter = new CpuMeter(this::read);
    private final Logger logger = (Logger) LoggerFactory.getLogger(CpuShortage.class);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Semaphore pipe = new Semaphore(0);

    /** Blocks, as when nobody reads the output. */
    private final UnsynchronizedAppenderBase<ILoggingEvent> appender = new UnsynchronizedAppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
            pipe.acquireUninterruptibly();
        }
    };

    private final AtomicLong readings = new AtomicLong();
    private volatile Thread measuring;
    private Runnable end = () -> {};

    private long read() {
        if (!Thread.currentThread().getName().equals("lock-cpu-meter")) {
            return now.get();
        }
        measuring = Thread.currentThread();
        Duration gap = readings.incrementAndGet() % 10 == 0 ? gaps.poll() : null;
        return now.addAndGet((gap == null ? STEP : gap).toNanos());
    }

    @BeforeEach
    void start() {
        appender.start();
        logger.addAppender(appender);
        end = meter.use();
    }

    @AfterEach
    void stop() {
        end.run();
        logger.detachAppender(appender);
        pipe.release(100);
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(ofMillis(2)).atMost(ofSeconds(30));
    }

    private void pass(Duration time) {
        now.addAndGet(time.toNanos());
    }

    private void measure(Duration... withGaps) {
        gaps.addAll(List.of(withGaps));
        long before = readings.get();
        meter.isRuledOut();
        await().until(() -> readings.get() > before && measuring.getState() == Thread.State.WAITING);
        gaps.clear();
    }

    private void measureAShortage() {
        measure(Stream.generate(() -> ofMillis(60)).limit(20).toArray(Duration[]::new));
    }

    @Test
    void shortageIsRuledOutOnlyByARecentMeasurement() {
        synchronized (meter) { // keeps the thread from finishing
            assertThat(meter.isRuledOut()).isFalse();
            assertThat(meter.isPresent()).isFalse();
        }
        await().until(meter::isRuledOut);

        pass(ofSeconds(2));
        assertThat(meter.isRuledOut()).isFalse();
    }

    @Test
    void regularQuestionsAlwaysGetAnAnswerAndCostOneMeasurementASecond() {
        measure();
        long ofOne = readings.get();

        pass(ofMillis(990));
        assertThat(meter.isRuledOut()).isTrue();
        assertThat(readings).hasValue(ofOne);
        pass(ofMillis(250));
        assertThat(meter.isRuledOut()).isTrue();
        await().until(() -> readings.get() > ofOne);
    }

    @Test
    void shortageIsPresentForFiveSeconds() {
        measureAShortage();
        long during = now.get();

        pass(ofSeconds(4));
        measure();
        assertThat(meter.isRuledOut()).isFalse();
        assertThat(meter.isPresent()).isTrue();

        pass(ofSeconds(1));
        measure();
        assertThat(meter.isRuledOut()).isTrue();
        assertThat(meter.wasPresentSince(during)).isTrue();
        assertThat(meter.wasPresentSince(now.get())).isFalse();
    }

    @Test
    void fewLongGapsAreAShortage() {
        measure(ofSeconds(1), ofSeconds(1), ofSeconds(1));

        assertThat(meter.isPresent()).isTrue();
    }

    @Test
    void onePauseIsNoShortage() {
        measure(ofSeconds(30));

        assertThat(meter.isRuledOut()).isTrue();
    }

    @Test
    void throttledQuarterOfACpuIsNoShortage() {
        measure(ofMillis(88), ofMillis(88), ofMillis(88));

        assertThat(meter.isRuledOut()).isTrue();
    }

    @Test
    void callersNoticeAThreadThatDoesNotRunButNotAPause() {
        synchronized (meter) { // keeps the thread from running
            meter.isRuledOut();
            pass(ofSeconds(30));
            meter.isRuledOut();
            assertThat(meter.isPresent()).isFalse();

            for (int poll = 0; poll < 13; poll++) {
                pass(CpuShortage.POLL_INTERVAL);
                meter.isRuledOut();
            }
            assertThat(meter.isPresent()).isTrue();
        }
    }

    @Test
    void clockThatIsBehindAfterARestoreInvalidatesAllAnswers() {
        measureAShortage();

        pass(Duration.ofHours(-1));
        measure();

        assertThat(meter.isRuledOut()).isTrue();
        assertThat(meter.wasPresentSince(now.get())).isFalse();
    }

    @Test
    void warningRepeatsEveryThirtySecondsAndMayBlock() {
        for (int i = 0; i < 4; i++) {
            measureAShortage();
            pass(ofSeconds(10));
        }

        await().until(() -> warnings.size() >= 2);
        assertThat(warnings).hasSize(2).allMatch(line -> line.matches("This JVM is short of CPU time.*CPU limit.*"));
        measure();
        assertThat(meter.isRuledOut()).isTrue();
    }

    @Test
    void threadEndsWithItsLastUserAndStartsAgain() {
        Runnable second = meter.use();
        end.run();
        end.run();
        measure();
        Thread first = measuring;
        first.interrupt();

        second.run();
        await().until(() -> !first.isAlive());
        pass(ofSeconds(10));
        assertThat(meter.isRuledOut()).isTrue();

        end = meter.use();
        measureAShortage();
        assertThat(meter.isPresent()).isTrue();
    }
}
