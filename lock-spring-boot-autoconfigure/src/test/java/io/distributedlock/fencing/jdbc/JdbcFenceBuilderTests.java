package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Answers.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import io.distributedlock.fencing.FencingToken;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class JdbcFenceBuilderTests {

    private final DataSource oracle = mock(DataSource.class, RETURNS_DEEP_STUBS);

    @ParameterizedTest
    @ValueSource(strings = {"", "lock fence", "lock_fence; drop table x", "a.b.c", "1a", "\"lock\"", "t\u00e4ble"})
    void invalidTableNameIsRejected(String name) {
        assertThatThrownBy(() -> JdbcFence.builder(oracle).table(name))
                .hasMessageContaining("'" + name + "' is not a table name");
    }

    @Test
    void epochAndWaitHaveLimits() {
        assertThatThrownBy(() -> JdbcFence.builder(oracle).epoch(1024)).hasMessageContaining("between 0 and 1023");
        assertThatThrownBy(() -> JdbcFence.builder(oracle).lockWait(Duration.ofMillis(-1)))
                .hasMessageContaining("between 0 and a day");
    }

    @Test
    void newFenceDoesNotConnect() {
        JdbcFence.builder(oracle).build();
        verifyNoInteractions(oracle);
    }

    @Test
    void resourceWithControlCharactersIsRejected() {
        JdbcFence fence = JdbcFence.builder(oracle).build();
        assertThatThrownBy(() -> fence.enter("order:42\nWARN forged", new FencingToken("lock", 0, 1, "a")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'order:42\\u000AWARN forged'");
    }

    @Test
    void unsupportedDatabaseIsNamed() throws SQLException {
        when(oracle.getConnection().getMetaData().getDatabaseProductName()).thenReturn("Oracle");
        JdbcFence fence = JdbcFence.builder(oracle).build();
        assertThatThrownBy(() -> fence.enter("order", new FencingToken("lock", 0, 1, "a")))
                .hasMessageContaining("'Oracle'")
                .hasMessageContaining("Define your own bean of type io.distributedlock.fencing.Fence");
    }

    @Test
    void transactionAwareProxyJoinsTheTransactionOfItsManager() {
        try (FenceDatabase database = FenceDatabase.h2(10_000)) {
            DataSource proxy = new TransactionAwareDataSourceProxy(database.dataSource);
            JdbcFence fence = JdbcFence.builder(proxy).build();

            new TransactionTemplate(new JdbcTransactionManager(proxy)).executeWithoutResult(transaction -> {
                assertThat(fence.joinsTransaction()).isTrue();
                fence.enter("order", new FencingToken("order", 0, 2, "holder"));
                transaction.setRollbackOnly();
            });

            assertThat(database.marks()).isEmpty();
        }
    }
}
