package io.distributedlock.internal.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.AbstractDataSource;

/**
 * Opens connections with the latest credentials and driver options, but only to the database of the first connection.
 * Settings are never compared for the schema, because URL options, init SQL and the user can all select it: a new
 * connection reports it.
 */
final class PinnedDatabase extends AbstractDataSource {

    private static final Logger log = LoggerFactory.getLogger(PinnedDatabase.class);

    private static final int REPLY_TIMEOUT_MILLIS = 10_000;

    private final AtomicReference<LockDatabase> latest;
    private final AtomicReference<@Nullable Verified> pinned = new AtomicReference<>();
    private volatile @Nullable Move move;

    PinnedDatabase(LockDatabase database) {
        this.latest = new AtomicReference<>(database);
    }

    /** Returns why no lock may be acquired, if the application now uses another database. */
    Optional<String> refusal() {
        return Optional.ofNullable(move).map(Move::message);
    }

    /** Examines the settings if they have changed, which may take a connection. */
    void checkSettings() throws SQLException {
        Verified known = pinned.get();
        if (known == null) {
            return;
        }
        Version now = version();
        if (now.equals(known.version())) {
            resume();
        } else if (!isRefused(now)) {
            Connection opened = openIfUnmoved(now);
            if (opened != null) {
                opened.close();
            }
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        Version now = version();
        Connection opened = isRefused(now) ? null : openIfUnmoved(now);
        return opened != null ? opened : openWithEarlierSettings();
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("Locks connect with the credentials of their DataSource");
    }

    private Version version() {
        LockDatabase database = latest.updateAndGet(LockDatabase::latest);
        return new Version(database, database.pool().settings());
    }

    private boolean isRefused(Version version) {
        Move known = move;
        return known != null && known.version().equals(version);
    }

    private @Nullable Connection openIfUnmoved(Version now) throws SQLException {
        Verified known = pinned.get();
        Optional<String> address = now.database().address();
        if (known != null
                && address.isPresent()
                && !address.get().equals(known.location().address())) {
            refuse(now, known.location().address(), address.get());
            return null;
        }
        Connection opened = now.database().connections().getConnection();
        boolean unmoved = false;
        try {
            unmoved = accept(new Verified(now, Location.of(address, opened)));
            return unmoved ? opened : null;
        } finally {
            if (!unmoved) {
                opened.close();
            }
        }
    }

    /** Unchanged settings are always accepted: a failover or a migration may change what a connection reports. */
    private synchronized boolean accept(Verified found) {
        Verified known = pinned.get();
        if (known != null
                && !known.version().equals(found.version())
                && !known.location().equals(found.location())) {
            refuse(
                    found.version(),
                    known.location().toString(),
                    found.location().toString());
            return false;
        }
        pinned.set(found);
        resume();
        return true;
    }

    /** Lets held locks be renewed and released, unless the earlier settings were overwritten. */
    private Connection openWithEarlierSettings() throws SQLException {
        Verified known = Objects.requireNonNull(pinned.get());
        LockDatabase earlier = known.version().database();
        boolean intact = earlier.connections() == earlier.pool()
                && earlier.pool().settings().equals(known.version().settings())
                && earlier.address().filter(known.location().address()::equals).isPresent();
        if (!intact) {
            throw new SQLException(refusal().orElse("The settings of the database have just changed"));
        }
        return earlier.connections().getConnection();
    }

    private synchronized void refuse(Version version, String from, String to) {
        if (!isRefused(version)) {
            String message = ("The DataSource '%s' has changed from %s to %s."
                            + " Locks in two databases would not exclude each other, so held locks stay where they are,"
                            + " and this instance acquires no more."
                            + " Undo the change, or stop all instances and start them with the new database")
                    .formatted(version.database().beanName(), from, to);
            move = new Move(version, message);
            log.error("{}", message);
        }
    }

    private synchronized void resume() {
        Move undone = move;
        if (undone != null) {
            move = null;
            log.info(
                    "The DataSource '{}' leads to the database of the locks again",
                    undone.version().database().beanName());
        }
    }

    /** A pool with a snapshot of its settings, because some pools can be reconfigured in place. */
    private record Version(LockDatabase database, List<Object> settings) {}

    private record Verified(Version version, Location location) {}

    private record Move(Version version, String message) {}

    private record Location(
            String address,
            @Nullable String catalog,
            @Nullable String schema) {

        static Location of(Optional<String> address, Connection connection) throws SQLException {
            // Drivers may query the schema, and would wait indefinitely for a server that has hung since the login.
            int timeout = replaceNetworkTimeout(connection, REPLY_TIMEOUT_MILLIS);
            Location location = new Location(
                    address.isPresent()
                            ? address.get()
                            : JdbcAddress.of(
                                    String.valueOf(connection.getMetaData().getURL()), new Properties()),
                    connection.getCatalog(),
                    connection.getSchema());
            replaceNetworkTimeout(connection, timeout);
            return location;
        }

        /** Returns the previous timeout. */
        private static int replaceNetworkTimeout(Connection connection, int millis) throws SQLException {
            try {
                int previous = connection.getNetworkTimeout();
                connection.setNetworkTimeout(Runnable::run, millis);
                return previous;
            } catch (SQLFeatureNotSupportedException _) { // embedded
                return 0;
            }
        }

        @Override
        public String toString() {
            return "%s (database %s%s)".formatted(address, catalog, schema == null ? "" : ", schema " + schema);
        }
    }
}
