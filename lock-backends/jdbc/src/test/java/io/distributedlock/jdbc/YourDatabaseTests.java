package io.distributedlock.jdbc;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockBackendContract;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The contract on the database of {@code jdbc.url} and {@code jdbc.dialect}. See docs/operations/other-databases.md.
 */
@EnabledIfSystemProperty(
        named = "jdbc.url",
        matches = ".+",
        disabledReason = "needs a SQL database of your own, named by -Djdbc.url")
class YourDatabaseTests extends LockBackendContract {

    @Override
    protected BackendFixture newFixture() {
        return PlainDatabase.at(System.getProperty("jdbc.url"), System.getProperty("jdbc.dialect"))
                .fixture();
    }
}
