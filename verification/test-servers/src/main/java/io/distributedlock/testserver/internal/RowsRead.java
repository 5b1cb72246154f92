package io.distributedlock.testserver.internal;

import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Counts the rows that PostgreSQL has read from a table. The test needs the server to itself. */
public final class RowsRead {

    private static final String OTHER_SESSIONS =
            "select count(*) from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()";

    private RowsRead() {}

    /**
     * Returns the count since the table was created. First waits until all other sessions have ended, because a session
     * may report its counters only then.
     *
     * @param writes how many rows have at least been inserted or deleted, which shows that the reports have arrived
     */
    public static long from(String url, String table, int writes) throws SQLException {
        String counters = " from pg_stat_user_tables where relid = '%s'::regclass".formatted(table);
        try (Connection connection = DriverManager.getConnection(url)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> number(connection, OTHER_SESSIONS) == 0
                            && number(connection, "select n_tup_ins + n_tup_del" + counters) >= writes);
            return number(connection, "select seq_tup_read + idx_tup_fetch" + counters);
        }
    }

    private static long number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }
}
