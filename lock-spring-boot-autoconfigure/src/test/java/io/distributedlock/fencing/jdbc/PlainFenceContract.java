package io.distributedlock.fencing.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.stream.Stream;

/** The contract on the plain dialect, without what the database cannot do. */
abstract class PlainFenceContract extends JdbcFenceRaceContract {

    @Override
    protected void expectATimeout() {
        assumeFalse(is("Apache Derby", "HSQL", "Firebird"), "a statement's timeout does not end its wait for a row");
    }

    @Override
    protected void expectAWaiterToGoOn() {
        assumeFalse(is("Firebird"), "a transaction that has waited for a row must be retried");
    }

    @Override
    protected boolean takesSnapshot(int isolation) {
        return is("Oracle", "HSQL") || (is("Firebird") && isolation == Connection.TRANSACTION_REPEATABLE_READ);
    }

    private boolean is(String... products) {
        return Stream.of(products).anyMatch(database.metaData(DatabaseMetaData::getDatabaseProductName)::startsWith);
    }
}
