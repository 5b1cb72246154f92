package io.distributedlock.fencing.jdbc;

import io.distributedlock.testserver.MySqlServerExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.transaction.TransactionDefinition;

@Tag("stores")
@Execution(ExecutionMode.CONCURRENT)
class JdbcFenceOnMySqlTests {

    @RegisterExtension
    static final MySqlServerExtension mySql = MySqlServerExtension.any();

    /** The database's default isolation level. */
    @Nested
    class InRepeatableRead extends JdbcFenceInnoDbContract {

        @Override
        protected FenceDatabase open(String options) {
            return FenceDatabase.mySql(mySql, options).isolation(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        }
    }

    @Nested
    class InReadCommitted extends JdbcFenceInnoDbContract {

        @Override
        protected FenceDatabase open(String options) {
            return FenceDatabase.mySql(mySql, options);
        }
    }
}
