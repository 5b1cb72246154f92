package io.distributedlock.jdbc;

import io.distributedlock.spi.support.PlainSql;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether a backend's connections use the plain dialect, and checks the database once if they do. */
final class PlainTables {

    private final @Nullable PlainSql chosen;
    private boolean isChecked;

    /** @param dialect the value of {@code lock.jdbc.dialect} */
    PlainTables(@Nullable String dialect) {
        this.chosen = dialect == null ? null : PlainSql.of(dialect);
    }

    /**
     * @return empty for a database with its own dialect. H2 always has that, so that an application's tests can keep
     *     its settings
     * @throws IllegalStateException if the database is not supported, or fails the check
     */
    Optional<LockTable> open(Connection connection, String name) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        SqlDialect own = SqlDialect.of(database);
        if (own == SqlDialect.H2 || (own != SqlDialect.PLAIN && chosen == null)) {
            return Optional.empty();
        }
        String product = database.getDatabaseProductName();
        PlainSql sql = Optional.ofNullable(chosen)
                .or(() -> PlainSql.detect(product))
                .orElseThrow(() -> new IllegalStateException(PlainSql.unsupported(product)));
        if (database.supportsTransactionIsolationLevel(Connection.TRANSACTION_READ_COMMITTED)) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        PlainTable table = new PlainTable(connection, sql, name);
        checkOnce(table);
        return Optional.of(table);
    }

    private synchronized void checkOnce(PlainTable table) throws SQLException {
        if (!isChecked) {
            new PlainCheck(table).run();
            isChecked = true;
        }
    }
}
