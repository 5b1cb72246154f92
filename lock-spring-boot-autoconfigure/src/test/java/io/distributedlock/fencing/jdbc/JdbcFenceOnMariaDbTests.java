package io.distributedlock.fencing.jdbc;

import io.distributedlock.testserver.MariaDbServerExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.transaction.TransactionDefinition;

@Tag("stores")
@Execution(ExecutionMode.CONCURRENT)
class JdbcFenceOnMariaDbTests {

    @RegisterExtension
    static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();

    /** The database's default isolation level. */
    @Nested
    class InRepeatableRead extends JdbcFenceMariaDbContract {

        @Override
        protected FenceDatabase open(String options) {
            return FenceDatabase.mariaDb(mariaDb, options).isolation(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        }
    }

    @Nested
    class InReadCommitted extends JdbcFenceMariaDbContract {

        @Override
        protected FenceDatabase open(String options) {
            return FenceDatabase.mariaDb(mariaDb, options);
        }
    }

    @Nested
    class InRepeatableReadByTheDriverOfMySql extends JdbcFenceMariaDbContract {

        @Override
        protected FenceDatabase open(String options) {
            return FenceDatabase.mariaDbByMySqlDriver(mariaDb, options)
                    .isolation(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        }
    }

    @Nested
    class InReadCommittedByTheDriverOfMySql extends JdbcFenceMariaDbContract {

        @Override
        protected FenceDatabase open(String options) {
            return FenceDatabase.mariaDbByMySqlDriver(mariaDb, options);
        }
    }
}
