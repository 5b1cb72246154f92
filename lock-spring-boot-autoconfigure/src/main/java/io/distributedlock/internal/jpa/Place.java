package io.distributedlock.internal.jpa;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * What decides which rows a connection sees. It is observed, so it does not matter which router, listener or aspect has
 * set it up.
 *
 * @param setup the schema, and on PostgreSQL the role and the settings of policies; {@code null} where none matters
 */
record Place(
        String url,
        String catalog,
        boolean isReplica,
        @Nullable String setup) {

    static final Place UNKNOWN = new Place("", "", false, "");

    private static final String HAD_FAILED_BEFORE = "25P02";

    /** @param isAtLock whether the facts of the database may be read again */
    static Place of(SessionImplementor session, Connection connection, boolean isAtLock) {
        try {
            return Database.of(session, connection, isAtLock).placeOf(connection);
        } catch (SQLException e) {
            // On PostgreSQL, the error has aborted the transaction, whose commit would then roll back in silence.
            if (session.getJdbcServices().getDialect() instanceof PostgreSQLDialect
                    && !HAD_FAILED_BEFORE.equals(e.getSQLState())) {
                throw session.getJdbcServices()
                        .getSqlExceptionHelper()
                        .convert(e, "Could not read the role and schema");
            }
            return UNKNOWN;
        }
    }

    /** Each request hashes a place, and a record's own method is measurably slower. */
    @Override
    public int hashCode() {
        return url.hashCode();
    }

    /** Whether a read at the other place shows the rows that were read at this one. */
    boolean isShownBy(Place other) {
        return !equals(UNKNOWN)
                && (isReplica || url.equals(other.url))
                && catalog.equals(other.catalog)
                && Objects.equals(setup, other.setup);
    }
}
