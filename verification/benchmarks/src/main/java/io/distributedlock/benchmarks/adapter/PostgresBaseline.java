package io.distributedlock.benchmarks.adapter;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** The baseline for PostgreSQL: one update by primary key to acquire, and one to release. */
final class PostgresBaseline implements LockClient {

    private final Connection connection;

    PostgresBaseline(String address) {
        try {
            connection = Postgres.unpooled(address).getConnection();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Mutex mutex(String name) {
        try {
            PreparedStatement insert =
                    connection.prepareStatement("insert into baseline_lock values (?, false) on conflict do nothing");
            insert.setString(1, name);
            insert.executeUpdate();
            insert.close();
            PreparedStatement update =
                    connection.prepareStatement("update baseline_lock set taken = ? where name = ? and taken = ?");
            return new Row(update, name);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private record Row(PreparedStatement update, String name) implements Mutex {

        @Override
        public long acquire() throws SQLException {
            change(true);
            return NO_TOKEN;
        }

        @Override
        public void release() throws SQLException {
            change(false);
        }

        private void change(boolean taken) throws SQLException {
            update.setBoolean(1, taken);
            update.setString(2, name);
            update.setBoolean(3, !taken);
            if (update.executeUpdate() != 1) {
                throw new IllegalStateException("The baseline does not wait, but " + name + " changed concurrently");
            }
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
