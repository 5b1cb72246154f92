package io.distributedlock.jdbc;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockBackendContract;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@DisplayName("The JDBC backend on H2")
class H2ContractTests extends LockBackendContract {

    private static final TestDatabase DATABASE = TestDatabase.h2();

    @Override
    protected BackendFixture newFixture() {
        return new JdbcFixture(DATABASE) {
            /** Claims that wait here poll every 50 ms or later: fewer turns meet as often. */
            @Override
            public int criticalSections() {
                return 150;
            }
        };
    }
}
