package io.distributedlock.jdbc;

import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MixedLoadTests;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.SQLException;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class DatabaseMixedLoadTests {

    abstract static class Contract implements MixedLoadTests {

        abstract TestDatabase database();

        @BeforeEach
        void createTable() {
            database().createTable();
        }

        @Override
        public Class<?> process() {
            return MixedLoadProcess.class;
        }

        @Override
        public String[] store() {
            return new String[] {database().url()};
        }
    }

    /** Runs fewer turns, because waiting claims poll at intervals of 50 ms or more. */
    abstract static class PollingContract extends Contract {

        @Override
        public int turns() {
            return 500;
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.any();

        @Override
        TestDatabase database() {
            return new TestDatabase(postgres.url());
        }
    }

    @Nested
    class OnMariaDb extends PollingContract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();

        @Override
        TestDatabase database() {
            return new TestDatabase(mariaDb.url());
        }
    }

    @Nested
    class OnMySql extends PollingContract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.any();

        @Override
        TestDatabase database() {
            return new TestDatabase(mySql.url());
        }
    }

    @Nested
    class OnH2 extends PollingContract {

        private static Server server;

        @BeforeAll
        static void start() throws SQLException {
            server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        }

        @AfterAll
        static void stop() {
            server.stop();
        }

        @Override
        TestDatabase database() {
            return new TestDatabase("jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:mixed;DB_CLOSE_DELAY=-1");
        }
    }
}
