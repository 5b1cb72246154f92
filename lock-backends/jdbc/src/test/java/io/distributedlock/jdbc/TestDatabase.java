package io.distributedlock.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * An unpooled data source: each call opens a new connection.
 *
 * @param plain the value of {@code lock.jdbc.dialect}; {@code null} for the database's own dialect
 */
record TestDatabase(String url, @Nullable String plain) implements DataSource {

    static final String TABLE = "distributed_lock";

    TestDatabase(String url) {
        this(url, null);
    }

    /** The plain dialect on PostgreSQL. */
    static TestDatabase plainOnPostgres(String url) {
        return new TestDatabase(url, PlainDatabase.POSTGRES_CLOCK);
    }

    static TestDatabase h2() {
        TestDatabase database = new TestDatabase("jdbc:h2:mem:locks;DB_CLOSE_DELAY=-1");
        database.createTable();
        return database;
    }

    String table() {
        return plain == null ? TABLE : PlainDatabase.TABLE;
    }

    /** @param connections this data source, or one that wraps it */
    JdbcLockBackend backend(DataSource connections, String namespace) {
        return new JdbcLockBackend(connections, namespace, table(), plain);
    }

    void createTable() {
        if (plain != null) {
            PlainDatabase.at(url, plain);
            return;
        }
        try (Connection connection = getConnection()) {
            String script = SqlDialect.of(connection.getMetaData()).script();
            try (InputStream text = getClass().getClassLoader().getResourceAsStream(script)) {
                execute(new String(Objects.requireNonNull(text, script).readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql.replaceAll("(?m)^--.*$", "").strip().replaceAll(";$", ""));
        }
    }

    /** Counts the rows of a table, whose name may be followed by a {@code where} clause. */
    int count(String from) throws SQLException {
        try (Connection connection = getConnection();
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("select count(*) from " + from)) {
            count.next();
            return count.getInt(1);
        }
    }

    /** Terminates all other connections to a MySQL or MariaDB server. */
    void endMySqlConnections() throws SQLException {
        try (Connection connection = getConnection();
                Statement all = connection.createStatement();
                Statement kill = connection.createStatement();
                ResultSet others = all.executeQuery("select id from information_schema.processlist"
                        + " where id <> connection_id() and user <> 'event_scheduler' and user <> 'system user'")) {
            while (others.next()) {
                kill.execute("kill " + others.getLong(1));
            }
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        return DriverManager.getConnection(url);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return DriverManager.getConnection(url, user, password);
    }

    @Override
    public PrintWriter getLogWriter() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setLogWriter(PrintWriter out) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setLoginTimeout(int seconds) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public Logger getParentLogger() {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("Wraps nothing");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
