package io.distributedlock.fencing.jdbc;

import static io.distributedlock.fencing.jdbc.JdbcFenceContract.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.fencing.StaleTokenException;
import io.distributedlock.internal.client.TableInitializer;
import io.distributedlock.jdbc.JdbcLockBackend;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The fence's statements pass through the application's pool, and so through Druid's SQL firewall. */
@Tag("integrations")
class DruidFirewallTests {

    abstract static class Contract {

        abstract FenceDatabase open();

        @Test
        void everyStatementPasses() throws SQLException {
            try (FenceDatabase database = open();
                    DruidDataSource druid = new DruidDataSource()) {
                druid.setUrl(database.dataSource.getJdbcUrl());
                druid.setFilters("stat,wall");
                druid.setTestWhileIdle(false);
                database.jdbc.execute("drop table lock_fence");
                TableInitializer table =
                        TableInitializer.forFencingMarks(druid, "lock_fence", DatabaseInitializationMode.ALWAYS);
                assertThat(table.initializeDatabase()).as("created").isTrue();
                assertThat(table.initializeDatabase()).as("created again").isFalse();
                JdbcFence fence = JdbcFence.builder(druid).build();
                TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(druid));

                assertThat(fence.findings()).isEmpty();
                transaction.executeWithoutResult(_ -> fence.enter("order", token(1, "a")));
                transaction.executeWithoutResult(_ -> fence.enter("order", token(3, "b")));
                assertThatThrownBy(() -> transaction.executeWithoutResult(_ -> fence.enter("order", token(2, "c"))))
                        .isInstanceOf(StaleTokenException.class);
                assertThat(fence.marks().deleteUntouchedSince(Instant.now().plus(Duration.ofDays(1)), 10))
                        .isOne();
            }
        }
    }

    /** On PostgreSQL and H2, the firewall rejects the setup of a connection for locks. */
    abstract static class WithLocks extends Contract {

        /** An application can give the locks a pool of their own. The second backend has to read the rows first. */
        @Test
        void batchesOfLocksPass() throws SQLException {
            try (FenceDatabase database = open();
                    DruidDataSource druid = new DruidDataSource()) {
                druid.setUrl(database.dataSource.getJdbcUrl());
                druid.setFilters("stat,wall");
                druid.setTestWhileIdle(false);
                TableInitializer.forLocks(druid, "druid_lock", DatabaseInitializationMode.ALWAYS)
                        .initializeDatabase();
                List<LockRequest> requests = IntStream.range(0, 10)
                        .mapToObj(i -> LockRequest.of("sku:" + i).waitTime(Duration.ofSeconds(20)))
                        .toList();

                for (int i = 0; i < 2; i++) {
                    try (JdbcLockBackend backend = new JdbcLockBackend(druid, "test", "druid_lock");
                            LockEngine locks = LockEngine.builder(backend).build()) {
                        locks.acquireAll(requests).close();
                    }
                }

                assertThat(druid.getProxyFilters())
                        .filteredOn(WallFilter.class::isInstance)
                        .singleElement()
                        .satisfies(wall -> assertThat(
                                        ((WallFilter) wall).getProvider().getBlackList())
                                .isEmpty());
            }
        }
    }

    @Nested
    class OnH2 extends Contract {
        @Override
        FenceDatabase open() {
            return FenceDatabase.h2(10_000);
        }
    }

    @Nested
    @Tag("stores")
    class OnPostgres extends Contract {
        @RegisterExtension
        static final PostgresServerExtension server = PostgresServerExtension.any();

        @Override
        FenceDatabase open() {
            return FenceDatabase.postgres(server);
        }
    }

    @Nested
    @Tag("stores")
    class OnMariaDb extends WithLocks {
        @RegisterExtension
        static final MariaDbServerExtension server = MariaDbServerExtension.any();

        @Override
        FenceDatabase open() {
            return FenceDatabase.mariaDb(server, "");
        }
    }

    @Nested
    @Tag("stores")
    class OnMySql extends WithLocks {
        @RegisterExtension
        static final MySqlServerExtension server = MySqlServerExtension.any();

        @Override
        FenceDatabase open() {
            return FenceDatabase.mySql(server, "");
        }
    }
}
