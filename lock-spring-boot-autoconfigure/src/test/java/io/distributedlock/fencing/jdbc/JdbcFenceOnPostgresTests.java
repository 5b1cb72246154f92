package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.fencing.StaleTokenException;
import io.distributedlock.testserver.PostgresServerExtension;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("stores")
@Execution(ExecutionMode.CONCURRENT)
class JdbcFenceOnPostgresTests extends JdbcFenceTransactionContract {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @Override
    protected FenceDatabase open() {
        return FenceDatabase.postgres(postgres);
    }

    @Test
    void brokenConnectionLeavesNoMark() {
        assertThatThrownBy(() -> database.inTransaction(() -> {
                    fence.enter("order", token(5, "a"));
                    int backend = database.jdbc.queryForObject("select pg_backend_pid()", Integer.class);
                    CompletableFuture.runAsync(
                                    () -> database.jdbc.queryForList("select pg_terminate_backend(?)", backend))
                            .join();
                    return null;
                }))
                .isNotInstanceOf(StaleTokenException.class);

        assertThat(database.marks()).isEmpty();
        fence.enter("order", token(4, "b"));
    }

    /** The lock wait exceeds the default of 5s, so a lower bound on the elapsed time shows that the setting is used. */
    @Test
    void configuredLockWaitIsUsed() {
        JdbcFence longWaitFence =
                database.fence().lockWait(Duration.ofSeconds(7)).build();
        Held first = new Held(token(5, "a"));
        long began = System.nanoTime();

        assertThatThrownBy(() -> longWaitFence.enter("order", token(6, "b"))).isInstanceOf(QueryTimeoutException.class);

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(6));
        first.commit();
    }

    @Test
    void missingWritePrivilegeIsFound() {
        String reader = database.dataSource.getJdbcUrl() + "&options=-c%20role=pg_read_all_data";

        assertThat(JdbcFence.builder(new DriverManagerDataSource(reader))
                        .build()
                        .findings())
                .singleElement()
                .asString()
                .contains("permission denied for table lock_fence");
        assertThat(fence.findings()).isEmpty();
    }
}
