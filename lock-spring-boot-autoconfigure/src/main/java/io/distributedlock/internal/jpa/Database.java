package io.distributedlock.internal.jpa;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * The facts of a database that tell whether a connection must be asked for its {@link Place}. They are read at its
 * first use, and afterwards only at a lock, because an application may add a policy or schema while it runs.
 *
 * @param address the URL without its options
 * @param catalog on PostgreSQL, where a connection cannot change it, and the driver would ask the server
 * @param hasSetups whether a mapped table has a policy, or exists in two schemas
 * @param probe PostgreSQL's query for the setup
 */
record Database(
        String address,
        @Nullable String catalog,
        boolean isReplica,
        boolean hasSetups,
        @Nullable String probe,
        long readAtNanos) {

    private static final Duration KNOWN_FOR = Duration.ofMinutes(1);

    /** Returns the probe, with each setting that a policy or function reads. No row if the setup does not matter. */
    private static final String POSTGRES_PROBE = """
            with mapped as (select oid, relname from pg_class where lower(relname) = any(?) and oid >= 16384
                and relkind in ('r', 'p', 'v', 'm', 'f') and relpersistence <> 't'),
              policies as (select pg_get_expr(polqual, polrelid) code from pg_policy join mapped m on m.oid = polrelid),
              functions as (select coalesce(nullif(prosrc, ''), pg_get_functiondef(oid)) code from pg_proc
                where oid >= 16384 and prorettype <> 'trigger'::regtype and exists (select from policies)),
              settings as (select (regexp_matches(code, 'current_setting\\W+(\\w+\\.[\\w.]+)', 'gi'))[1] setting
                from (table policies union table functions) codes)
            select concat('select row(current_user, current_schemas(false)',
              string_agg(distinct format(', nullif(current_setting(%L, true), %L)', setting, ''), ''), ')::text')
            from settings
            having exists (select from policies) or (select count(*) > count(distinct relname) from mapped)""";

    private static final String REPEATED_TABLES =
            "select lower(table_name) from information_schema.tables group by lower(table_name) having count(*) > 1";

    /** By the factory's ID and the URL. */
    private static final Map<Map.Entry<String, String>, Database> KNOWN = new ConcurrentHashMap<>();

    static Database of(SessionImplementor session, Connection connection, boolean isAtLock) throws SQLException {
        String url = String.valueOf(connection.getMetaData().getURL());
        Map.Entry<String, String> key = Map.entry(session.getFactory().getUuid(), url);
        Database known = KNOWN.get(key);
        // While one lock reads the facts, the others keep the old ones.
        if (known == null || (isAtLock && known.isOld() && KNOWN.replace(key, known, known.asOfNow()))) {
            known = read(url.split("\\?", 2)[0], session, connection);
            KNOWN.put(key, known);
        }
        return known;
    }

    private boolean isOld() {
        return System.nanoTime() - readAtNanos > KNOWN_FOR.toNanos();
    }

    private Database asOfNow() {
        return new Database(address, catalog, isReplica, hasSetups, probe, System.nanoTime());
    }

    private static Database read(String address, SessionImplementor session, Connection connection)
            throws SQLException {
        Dialect dialect = session.getJdbcServices().getDialect();
        String replicaQuery = dialect instanceof PostgreSQLDialect
                ? "select pg_is_in_recovery()::int"
                : dialect instanceof MySQLDialect ? "select @@read_only or @@innodb_read_only" : null;
        boolean isReplica = replicaQuery != null
                && !SessionRefresh.keepsItsConnection(session)
                && List.of("1").equals(tryQuery(session, connection, replicaQuery));
        List<String> tables = Tables.namesOf(session.getFactory());
        List<String> probe = dialect instanceof PostgreSQLDialect
                ? tryQuery(session, connection, POSTGRES_PROBE, (Object) tables.toArray(String[]::new))
                : null;
        if (probe != null && (probe.isEmpty() || tryQuery(session, connection, probe.getFirst()) != null)) {
            String query = probe.isEmpty() ? null : probe.getFirst();
            return new Database(address, connection.getCatalog(), isReplica, query != null, query, System.nanoTime());
        }
        // MySQL's schemas are catalogs, which the driver knows.
        List<String> repeated =
                dialect instanceof MySQLDialect ? List.of() : tryQuery(session, connection, REPEATED_TABLES);
        boolean hasSetups = repeated == null || repeated.stream().anyMatch(tables::contains);
        return new Database(address, null, isReplica, hasSetups, null, System.nanoTime());
    }

    Place placeOf(Connection connection) throws SQLException {
        String setup = probe != null ? query(connection, probe).getFirst() : hasSetups ? connection.getSchema() : null;
        return new Place(
                address, catalog == null ? String.valueOf(connection.getCatalog()) : catalog, isReplica, setup);
    }

    /** Returns {@code null} if the database refuses the query, which must not abort the application's transaction. */
    private static @Nullable List<String> tryQuery(
            SessionImplementor session, Connection connection, String query, Object... parameters) throws SQLException {
        Savepoint before = Tables.savepoint(session, connection);
        try {
            return query(connection, query, parameters);
        } catch (SQLException _) {
            if (before != null) {
                connection.rollback(before);
            }
            return null;
        }
    }

    private static List<String> query(Connection connection, String query, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<String> values = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    values.add(result.getString(1));
                }
            }
            return values;
        }
    }
}
