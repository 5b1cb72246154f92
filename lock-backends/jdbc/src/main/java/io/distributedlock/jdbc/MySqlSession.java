package io.distributedlock.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The MySQL or MariaDB thread that serves one connection. A commit that waits for a semi-synchronous replica outlives
 * its connection, and MySQL offers no way to end that wait.
 */
record MySqlSession(long id) {

    static MySqlSession of(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet self = statement.executeQuery("select connection_id()")) {
            return new MySqlSession(self.next() ? self.getLong(1) : 0);
        }
    }

    /**
     * Whether the session still runs a statement on this table. After a restart or a failover, another session may have
     * the same id.
     */
    boolean isBusyWith(String table, Connection other) {
        try (PreparedStatement find = other.prepareStatement("select 1 from information_schema.processlist"
                + " where id = ? and id <> connection_id() and time >= 1 and instr(info, ?) > 0")) {
            find.setLong(1, id);
            find.setString(2, table);
            try (ResultSet found = find.executeQuery()) {
                return found.next();
            }
        } catch (SQLException _) {
            return false; // Locks work without access to the process list.
        }
    }
}
