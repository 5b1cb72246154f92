package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.MariaDbServerExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class MariaDbClockTests {

    @RegisterExtension
    static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

    /** The server runs in Berlin's time zone, where 02:30 occurs twice on this day. */
    @Test
    void clockAdvancesWhenDaylightSavingTimeEnds() throws SQLException {
        Instant summer = Instant.parse("2026-10-25T00:30:00Z");

        assertThat(clockAt(summer)).isEqualTo(summer.getEpochSecond() * 1_000_000);
        assertThat(clockAt(summer.plusSeconds(3_600))).isEqualTo((summer.getEpochSecond() + 3_600) * 1_000_000);
    }

    private static long clockAt(Instant time) throws SQLException {
        try (Connection connection = new TestDatabase(mariaDb.url()).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("set timestamp = " + time.getEpochSecond());
            try (ResultSet now = statement.executeQuery("select " + SqlDialect.MARIADB.clock)) {
                now.next();
                return now.getLong(1);
            }
        }
    }
}
