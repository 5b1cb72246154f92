package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shifts the database's clock with a function that shadows the built-in {@code clock_timestamp()}. */
@Tag("stores")
class DatabaseClockTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private final TestDatabase database = new TestDatabase(postgres.url());
    private final TestDatabase shifted =
            new TestDatabase(postgres.url() + "&options=-c%20search_path=shifted,pg_catalog,public");

    @BeforeEach
    void createClock() throws SQLException {
        database.createTable();
        database.execute("truncate distributed_lock");
        database.execute("create schema if not exists shifted");
    }

    private void setClock(int hours) throws SQLException {
        database.execute("""
                create or replace function shifted.clock_timestamp() returns timestamptz language sql
                return pg_catalog.clock_timestamp() + interval '%d hours'""".formatted(hours));
    }

    @ParameterizedTest(name = "{0} h")
    @ValueSource(ints = {1, -1})
    void statementsReadTheClockOfTheDatabase(int hours) throws Exception {
        setClock(hours);
        LockTable table = LockTables.open(shifted);
        try {
            long inserted = table.write("", new Write("a", 0, 1, "")).orElseThrow();
            long updated = table.write("", new Write("a", 1, 2, "")).orElseThrow();
            long renewed = new BatchStatements(table, "")
                    .write(List.of(new Write("a", 2, 3, "")))
                    .get(0)
                    .time();
            long read = table.read("a").now();

            Instant expected = Instant.now().plus(Duration.ofHours(hours));
            assertThat(List.of(inserted, updated, renewed, read))
                    .allSatisfy(micros -> assertThat(Instant.EPOCH.plus(micros, ChronoUnit.MICROS))
                            .isCloseTo(expected, within(5, ChronoUnit.MINUTES)));
        } finally {
            table.connection().close();
        }
    }

    @ParameterizedTest(name = "{0} h")
    @ValueSource(ints = {1, -1})
    void checkReportsTheDifference(int hours) throws Exception {
        setClock(hours);
        try (Client client = Client.of(shifted)) {
            assertThat(client.check().clockDifference()).isCloseTo(Duration.ofHours(hours), Duration.ofMinutes(1));
        }
    }
}
