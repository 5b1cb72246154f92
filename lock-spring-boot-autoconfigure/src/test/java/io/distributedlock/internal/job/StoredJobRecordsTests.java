package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.job.JobRecord;
import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.job.Missed;
import java.time.Instant;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The records of a job are read as they were written. A damaged one is still readable, or gives our own error. */
class StoredJobRecordsTests {

    private static final String CHARACTERS = " \n-/,:07TZxü";

    private final Random random = new Random(1);

    @Test
    void lastRun() {
        assertRecords(
                () -> new JobRecord(
                        random.nextBoolean() ? Outcome.DONE : Outcome.FAILED,
                        time(),
                        time(),
                        Stream.generate(() -> new Missed(time(), time()))
                                .limit(random.nextInt(3))
                                .toList(),
                        time(),
                        time(),
                        text()),
                JobNote::textOf,
                JobNote::parse);
    }

    @Test
    void startOfARun() {
        assertRecords(
                () -> new RunStart(time(), random.nextInt(10), fingerprint(), fingerprint()),
                RunStart::text,
                RunStart::parse);
    }

    private <T> void assertRecords(Supplier<T> records, Function<T, String> write, Function<String, T> read) {
        Stream<Throwable> errors = Stream.generate(records).limit(1_000).map(record -> {
            String text = write.apply(record);
            assertThat(read.apply(text)).isEqualTo(record);

            int from = random.nextInt(text.length());
            String damaged = text.substring(0, from) + text() + text.substring(random.nextInt(from, text.length() + 1));
            return catchThrowable(() -> read.apply(damaged));
        });

        assertThat(errors.filter(Objects::nonNull))
                .isNotEmpty()
                .allSatisfy(error -> assertThat(error).hasMessageContaining("If it was edited instead, delete"));
    }

    private Instant time() {
        return Instant.ofEpochSecond(
                random.nextLong(5_000_000_000L), random.nextBoolean() ? 0 : random.nextInt(1_000_000_000));
    }

    private String fingerprint() {
        return Integer.toHexString(random.nextInt());
    }

    private String text() {
        return random.ints(random.nextInt(6), 0, CHARACTERS.length())
                .mapToObj(i -> CHARACTERS.substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
