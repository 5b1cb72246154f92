package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("timing")
@Execution(ExecutionMode.CONCURRENT)
class ConnectionSourceTests {

    /** The first login succeeds only after the given number of others have failed. */
    private static ConnectionSource withSlowFirstLogin(int failures, SQLException failure) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        List<Thread> failed = new CopyOnWriteArrayList<>();
        return new ConnectionSource(Intercepted.of(DataSource.class, TestDatabase.h2(), method -> {
            if (method.equals("getConnection")) {
                if (!isFirst.getAndSet(false)) {
                    failed.add(Thread.currentThread());
                    throw failure;
                }
                await().dontCatchUncaughtExceptions()
                        .atMost(Duration.ofMinutes(1))
                        .until(() ->
                                failed.size() >= failures && failed.stream().noneMatch(Thread::isAlive));
            }
            return true;
        }));
    }

    /** The connection limits of a pooler, of PostgreSQL, and of MariaDB and MySQL. */
    @ParameterizedTest
    @CsvSource({"2, 08P01, 0", "3, 53300, 0", "3, 42000, 1226"})
    void slowLoginSucceedsAlthoughItHasTheLastFreeConnection(int failures, String state, int code) throws SQLException {
        ConnectionSource source = withSlowFirstLogin(failures, new SQLException("Too many connections", state, code));

        try (Connection connection = source.open()) {
            assertThat(connection.isValid(1)).isTrue();
        }
    }

    @Test
    void hungLoginDoesNotHideAWrongPassword() {
        SQLException wrongPassword = new SQLException("Password authentication failed", "28P01");

        assertThatThrownBy(withSlowFirstLogin(3, wrongPassword)::open).isSameAs(wrongPassword);
    }
}
