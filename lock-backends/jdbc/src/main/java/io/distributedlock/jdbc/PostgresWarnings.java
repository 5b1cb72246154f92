package io.distributedlock.jdbc;

import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/**
 * Detects commits that did not wait for the synchronous standby. PostgreSQL commits locally before it waits, so a
 * statement that is cancelled during the wait still succeeds, with only a warning.
 */
final class PostgresWarnings {

    private PostgresWarnings() {}

    static boolean isReplicationCancelled(Statement executed) throws SQLException {
        for (SQLWarning warning = executed.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            // The message is localized and has no specific error code. If its origin is unknown, every warning counts.
            boolean notice = String.valueOf(warning.getSQLState()).startsWith("00");
            String file = sourceFile(warning);
            if (!notice && (file == null || file.endsWith("syncrep.c"))) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable String sourceFile(SQLWarning warning) {
        try {
            ServerErrorMessage message = warning instanceof PSQLWarning known ? known.getServerErrorMessage() : null;
            return message == null ? null : message.getFile();
        } catch (LinkageError _) { // another driver
            return null;
        }
    }
}
