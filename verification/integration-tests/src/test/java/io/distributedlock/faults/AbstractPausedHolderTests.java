package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Throughout;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Holders are paused for longer than their leases, and then resumed. The fence rejects their late writes. */
@Tag("faults")
abstract class AbstractPausedHolderTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int COUNTERS = FencedProcess.COUNTERS;

    /** The number of pauses. Each affects ten holders at once. */
    private static final int PAUSES = 5;

    private JdbcTemplate jdbc;
    private ChildJvm first;
    private ChildJvm second;

    /** JDBC URL of the database with the data and the fencing marks. */
    abstract String database();

    /** Properties of the lock store. */
    abstract List<String> store();

    /** How long the store keeps the lock of a paused holder. */
    abstract Duration lease();

    @BeforeEach
    void start() throws IOException {
        jdbc = new JdbcTemplate(new DriverManagerDataSource(database()));
        jdbc.execute("drop table if exists counter");
        jdbc.execute("drop table if exists lock_fence");
        jdbc.execute("create table counter (id int primary key, amount int not null)");
        IntStream.range(0, COUNTERS).forEach(id -> jdbc.update("insert into counter values (?, 0)", id));
        first = child("always");
        awaitAll(first, "READY", 1);
        second = child("never");
        awaitAll(second, "READY", 1);
    }

    private ChildJvm child(String initializeSchema) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.datasource.url=" + database(),
                "--spring.datasource.hikari.maximum-pool-size=" + COUNTERS,
                "--spring.main.banner-mode=off",
                "--lock.namespace=pause",
                "--lock.fencing.jdbc.initialize-schema=" + initializeSchema,
                "--lock.lease-time=" + lease().toMillis() + "ms",
                "--lock.wait-time=60s"));
        arguments.addAll(store());
        return ChildJvm.start(FencedProcess.class, arguments.toArray(String[]::new));
    }

    @AfterEach
    void end() {
        Stream.of(first, second).forEach(ChildJvm::close);
    }

    @Test
    void holdersPausedBetweenReadAndWriteLoseNoUpdate() {
        for (int pause = 1; pause <= PAUSES; pause++) {
            first.say("add");
            awaitAll(first, "READ", COUNTERS * pause);
            first.send(Signal.STOP);
            second.say("add");
            // The second process gets the locks when the leases expire, then waits for the first one's open
            // transactions.
            long before = (long) COUNTERS * (pause - 1);
            Throughout.check(
                    lease().plusSeconds(1),
                    () -> assertThat(count(second, "READ"))
                            .as("reads behind an entered fence")
                            .isEqualTo(before));
            first.send(Signal.CONT);
            first.say("go");
            awaitRefusals(COUNTERS * pause, "DONE");
            awaitAll(second, "READ", COUNTERS * pause);
            second.say("go");
            awaitAll(second, "DONE", COUNTERS * pause);
        }
        assertThat(count(first, "DONE")).as("stale transactions committed").isZero();
        assertThat(jdbc.queryForList("select amount from counter", Integer.class))
                .hasSize(COUNTERS)
                .containsOnly(PAUSES);
    }

    @Test
    void holdersPausedBeforeTheFenceAreStale() {
        for (int pause = 1; pause <= PAUSES; pause++) {
            first.say("hold");
            awaitAll(first, "HELD", COUNTERS * pause);
            first.send(Signal.STOP);
            second.say("hold");
            awaitAll(second, "HELD", COUNTERS * pause);
            second.say("go");
            awaitAll(second, "ENTERED", COUNTERS * pause);
            first.send(Signal.CONT);
            first.say("go");
            awaitRefusals(COUNTERS * pause, "ENTERED");
        }
        assertThat(count(first, "ENTERED")).as("stale tokens accepted").isZero();
        assertThat(first.lines())
                .filteredOn(line -> line.startsWith("REFUSED"))
                .allSatisfy(line -> assertThat(line).endsWith("StaleTokenException"));
    }

    /** A stale holder that is accepted fails the assertion instead of causing a timeout. */
    private void awaitRefusals(int times, String accepted) {
        awaitAll(
                first,
                "REFUSED",
                times,
                () -> assertThat(count(first, accepted))
                        .as("stale holders that said %s", accepted)
                        .isZero());
    }

    private static void awaitAll(ChildJvm child, String word, int times) {
        awaitAll(child, word, times, () -> {});
    }

    private static void awaitAll(ChildJvm child, String word, int times, Runnable invariant) {
        try {
            Awaitility.await().atMost(TIMEOUT).until(() -> {
                invariant.run();
                return count(child, word) >= times;
            });
        } catch (ConditionTimeoutException e) {
            throw new ConditionTimeoutException(
                    "Expected %d times %s, but got: %s".formatted(times, word, String.join("\n", child.lines())), e);
        }
    }

    private static long count(ChildJvm child, String word) {
        return child.lines().stream()
                .filter(line -> line.equals(word) || line.startsWith(word + " "))
                .count();
    }
}
