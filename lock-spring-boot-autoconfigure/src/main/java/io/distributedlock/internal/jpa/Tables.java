package io.distributedlock.internal.jpa;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The tables behind a factory's entities. */
final class Tables {

    private static final Logger log = LoggerFactory.getLogger(Tables.class);

    /** False for a view, whose ID may not identify a row, and for a type that only holds a native query's result. */
    private static final Map<EntityPersister, Boolean> HAS_TABLE = Collections.synchronizedMap(new WeakHashMap<>());

    private static final Pattern ALL_COLUMNS = Pattern.compile(
            "(?is)(?:\\s|--[^\\n]*+|/\\*.*?\\*/)*+" + "select\\s+(?:distinct\\s+)?(?:(\\w+)\\.)?\\*\\s+(?=from\\s)"
                    + "(?!.*\\b(?:union\\b|(?:from|join)\\s*\\())");
    private static final Pattern SOURCE =
            Pattern.compile("(?i)\\b(?:from|join)\\s+(?:\\{h-schema})?([\\w.]*)(?=(?:\\s+as)?\\s*(\\w*))");

    private Tables() {}

    /** Reads entities of one type, and returns false if it has no table. */
    static boolean read(EntityPersister type, SessionImplementor session, Connection connection, Runnable read)
            throws SQLException {
        Boolean hasTable = HAS_TABLE.get(type);
        if (hasTable == null) {
            hasTable = !isView(type, connection) && tryToRead(type, session, connection, read);
            HAS_TABLE.put(type, hasTable);
        } else if (hasTable) {
            read.run();
        }
        return hasTable;
    }

    private static boolean tryToRead(
            EntityPersister type, SessionImplementor session, Connection connection, Runnable read)
            throws SQLException {
        Savepoint before = savepoint(session, connection);
        try {
            read.run();
            return true;
        } catch (SQLGrammarException e) {
            if (before != null) {
                connection.rollback(before);
            }
            log.info(
                    "Entity {} cannot be read by its ID, so locks do not bring it up to date: {}",
                    type.getEntityName(),
                    e.getSQLException().getMessage());
            return false;
        }
    }

    /** On PostgreSQL, an error aborts the transaction. Returns {@code null} where no savepoint is allowed. */
    static @Nullable Savepoint savepoint(SessionImplementor session, Connection connection) throws SQLException {
        boolean isJta = session.getTransactionCoordinator()
                .getTransactionCoordinatorBuilder()
                .isJta();
        boolean isAllowed = !(isJta && TransactionSynchronizationManager.isActualTransactionActive())
                && !connection.getAutoCommit()
                && connection.getMetaData().supportsSavepoints();
        return isAllowed ? connection.setSavepoint() : null;
    }

    private static boolean isView(EntityPersister type, Connection connection) throws SQLException {
        String table = type.getMappedTableDetails().getTableName();
        if (table.startsWith("(")) {
            return !type.hasSubclasses(); // a @Subselect, and not the union of a hierarchy's tables
        }
        DatabaseMetaData database = connection.getMetaData();
        String name = plainName(table);
        if (table.endsWith(name) && database.storesUpperCaseIdentifiers()) { // it has no quotes
            name = name.toUpperCase(Locale.ROOT);
        } else if (table.endsWith(name) && database.storesLowerCaseIdentifiers()) {
            name = name.toLowerCase(Locale.ROOT);
        }
        List<String> kinds = new ArrayList<>();
        try (ResultSet tables = database.getTables(connection.getCatalog(), null, name, null)) {
            while (tables.next()) {
                kinds.add(String.valueOf(tables.getString("TABLE_TYPE")));
            }
        }
        return !kinds.isEmpty() && kinds.stream().allMatch(kind -> kind.endsWith("VIEW"));
    }

    /** Returns the names of all tables of entities and collections, in lower case. */
    static List<String> namesOf(SessionFactoryImplementor factory) {
        List<String> names = new ArrayList<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(type -> names.addAll(List.of(type.getPropertySpaces())));
        factory.getMappingMetamodel()
                .forEachCollectionDescriptor(type -> names.addAll(List.of(type.getCollectionSpaces())));
        names.replaceAll(table -> plainName(table).toLowerCase(Locale.ROOT));
        return names;
    }

    private static String plainName(String table) {
        return unquoted(table.substring(table.lastIndexOf('.') + 1));
    }

    static String unquoted(String sql) {
        return sql.replace("\"", "").replace("`", "");
    }

    /** Returns the table whose plain columns a native query selects with {@code *}; {@code null} if it does more. */
    static @Nullable String selectedBy(String sql) {
        Matcher select = ALL_COLUMNS.matcher(unquoted(sql));
        if (!select.lookingAt()) {
            return null;
        }
        String alias = select.group(1);
        return SOURCE.matcher(unquoted(sql))
                .results()
                .filter(from ->
                        alias == null || alias.equalsIgnoreCase(from.group(1)) || alias.equalsIgnoreCase(from.group(2)))
                .map(from -> from.group(1))
                .findFirst()
                .orElse(null);
    }
}
