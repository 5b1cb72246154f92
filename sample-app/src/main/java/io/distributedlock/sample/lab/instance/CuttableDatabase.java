package io.distributedlock.sample.lab.instance;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A data source that can simulate a network partition: open connections are closed, and new ones fail. */
final class CuttableDatabase extends DriverManagerDataSource implements Network {

    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCut;

    CuttableDatabase(StoreAddress store) {
        super(store.address(), store.user(), store.password());
    }

    @Override
    public Connection getConnection() throws SQLException {
        if (isCut) {
            throw new SQLNonTransientConnectionException("This instance is cut off from the database");
        }
        Connection connection = super.getConnection();
        open.removeIf(CuttableDatabase::isClosed);
        open.add(connection);
        return connection;
    }

    @Override
    public boolean isCut() {
        return isCut;
    }

    @Override
    public void cut(boolean cut) {
        isCut = cut;
        if (cut) {
            open.forEach(CuttableDatabase::closeQuietly);
            open.clear();
        }
    }

    @Override
    public void close() {
        cut(true);
    }

    private static boolean isClosed(Connection connection) {
        try {
            return connection.isClosed();
        } catch (SQLException _) {
            return true;
        }
    }

    private static void closeQuietly(Connection connection) {
        try {
            connection.close();
        } catch (SQLException _) {
            // The connection is discarded anyway.
        }
    }
}
