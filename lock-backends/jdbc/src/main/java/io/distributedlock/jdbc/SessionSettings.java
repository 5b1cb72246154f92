package io.distributedlock.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.PgConnection;

/**
 * Changes the settings of a connection, and restores them before it is closed: it may return to a pool that the
 * application uses too.
 */
final class SessionSettings {

    private static final int DEFAULT_PREPARE_THRESHOLD = 5;

    private interface Undo {
        void run() throws SQLException;
    }

    private final Connection connection;
    private final Deque<Undo> changes = new ArrayDeque<>();

    /** The timeouts for table and row locks that were set in MySQL or MariaDB. */
    private List<Object> lockTimeouts = List.of();

    SessionSettings(Connection connection) {
        this.connection = connection;
    }

    void setNetworkTimeout(int millis) throws SQLException {
        try {
            int before = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, millis);
            changes.push(() -> connection.setNetworkTimeout(Runnable::run, before));
        } catch (SQLFeatureNotSupportedException _) {
            // The plain dialect also gives each statement a timeout.
        }
    }

    void enableAutoCommit() throws SQLException {
        boolean before = connection.getAutoCommit();
        // MySQL's driver does not notice if init SQL has turned it off.
        if (before && hasMySqlDriver() && "0".equals(read("select @@autocommit")[0])) {
            execute("set autocommit = 1");
            changes.push(() -> execute("set autocommit = 0"));
        }
        connection.setAutoCommit(true);
        if (!before) {
            changes.push(() -> connection.setAutoCommit(false));
        }
    }

    boolean hasMySqlDriver() throws SQLException {
        return String.valueOf(connection.getMetaData().getDriverName()).startsWith("MySQL");
    }

    /** Whether the URL has a failover mode, such as {@code jdbc:mariadb:sequential://a,b,c}. */
    boolean hasMariaDbFailover() throws SQLException {
        return String.valueOf(connection.getMetaData().getURL()).matches("(?s)jdbc:mariadb:[\\w-]+:.*");
    }

    void setReadCommitted() throws SQLException {
        int before = connection.getTransactionIsolation();
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        if (before != Connection.TRANSACTION_READ_COMMITTED) {
            changes.push(() -> connection.setTransactionIsolation(before));
        }
    }

    /**
     * Sets a timeout for locks that statements cannot skip, such as table locks and gap locks. The timeout has to be on
     * the server: a waiting statement outlives its closed connection, and further attempts would exhaust the server's
     * connections.
     */
    void prepareFor(SqlDialect dialect) throws SQLException {
        setReadCommitted();
        if (dialect == SqlDialect.POSTGRESQL) {
            setInPostgres("lock_timeout", "100");
        } else if (dialect == SqlDialect.H2) {
            Object before = read("select lock_timeout()")[0];
            execute("set lock_timeout 100");
            changes.push(() -> execute("set lock_timeout " + before));
        } else {
            // Without strict mode, the server cuts off a value that does not fit. Safe updates reject the statement of
            // a batch.
            String names =
                    "set lock_wait_timeout = %s, innodb_lock_wait_timeout = %s, sql_safe_updates = %s, sql_mode = ";
            Object[] before =
                    read("select @@lock_wait_timeout, @@innodb_lock_wait_timeout, @@sql_safe_updates, @@sql_mode");
            int rowWait = dialect == SqlDialect.MARIADB ? 0 : 1; // the update of its batches cannot skip a locked row
            execute(names.formatted(1, rowWait, 0) + "concat_ws(',', nullif(@@sql_mode, ''), 'STRICT_ALL_TABLES')");
            changes.push(() -> execute((names + "'%s'").formatted(before)));
            lockTimeouts = List.of("1", String.valueOf(rowWait));
        }
    }

    /**
     * With a failover URL, MariaDB's driver opens a new session during a validation, and reports no error. The id of
     * the session would not show that, because a restarted server uses it again. PostgreSQL's driver never reconnects.
     */
    boolean areInEffect() {
        try {
            return lockTimeouts.isEmpty()
                    || lockTimeouts.equals(List.of(read("select @@lock_wait_timeout, @@innodb_lock_wait_timeout")));
        } catch (SQLException _) {
            return false;
        }
    }

    /**
     * Makes PostgreSQL use the index even for a small table, because the plan stays cached while the table grows.
     *
     * @return false if the database only imitates PostgreSQL, and refuses the setting
     */
    boolean disableScans() throws SQLException {
        try {
            for (String setting : Planning.SETTINGS) {
                setInPostgres(setting, "off");
            }
            return true;
        } catch (SQLException e) {
            if (SqlFailures.isUnreachable(e)) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Makes PostgreSQL end this session within about two minutes if a firewall drops the connection. By default, it
     * would keep the session for over two hours, while we open another.
     */
    void enableKeepalives() throws SQLException {
        try {
            setInPostgres("tcp_keepalives_idle", "60");
            setInPostgres("tcp_keepalives_interval", "10");
            setInPostgres("tcp_keepalives_count", "6");
            setInPostgres("tcp_user_timeout", "120000"); // no keepalive is sent while a reply is unacknowledged
        } catch (SQLException refused) {
            if (SqlFailures.isUnreachable(refused)) {
                throw refused;
            }
        }
    }

    /**
     * Suspends the PostgreSQL driver's {@code prepareThreshold=-1}. To force binary transfer, it prepares every
     * statement on the server, and may split a pair of statements into two transactions.
     */
    void disableForcedBinaryTransfer() throws SQLException {
        if (SqlDialect.of(connection.getMetaData()) == SqlDialect.POSTGRESQL
                && PostgresSession.isDriverKnown(connection)
                && connection.unwrap(PGConnection.class) instanceof PgConnection driver
                && driver.getPrepareThreshold() < 0) {
            int threshold = driver.getPrepareThreshold();
            boolean wasForced = driver.getForceBinary();
            driver.setPrepareThreshold(DEFAULT_PREPARE_THRESHOLD);
            driver.setForceBinary(false);
            changes.push(() -> {
                driver.setPrepareThreshold(threshold);
                driver.setForceBinary(wasForced);
            });
        }
    }

    private void setInPostgres(String name, String value) throws SQLException {
        Object before = read("show " + name)[0];
        execute("set %s = %s".formatted(name, value));
        changes.push(() -> {
            execute("reset " + name);
            if (!before.equals(read("show " + name)[0])) { // the pool's init SQL had set it
                execute("set %s = '%s'".formatted(name, before));
            }
        });
    }

    private Object[] read(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            Object[] values = new Object[row.getMetaData().getColumnCount()];
            for (int i = 0; i < values.length; i++) {
                values[i] = row.getString(i + 1);
            }
            return values;
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Undoes all changes. If that fails, ends the session and returns false. */
    boolean restore() {
        try {
            while (!changes.isEmpty()) {
                changes.pop().run();
            }
            return true;
        } catch (SQLException | RuntimeException _) {
            endSession();
            return false;
        }
    }

    /** Closes the physical connection, so that no pool can lend it again. */
    void endSession() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException _) {
            // The connection is closed next.
        }
    }
}
