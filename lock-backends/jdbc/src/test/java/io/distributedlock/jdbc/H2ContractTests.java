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
            // Waiting claims poll at intervals of 50 ms or more, so fewer turns cause as much contention.
            @Override
            public int criticalSections() {
                return 150;
            }
        };
    }
}
