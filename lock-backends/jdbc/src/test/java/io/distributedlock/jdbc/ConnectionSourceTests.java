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

@Tag("timing")
@Execution(ExecutionMode.CONCURRENT)
class ConnectionSourceTests {

    /** The first login succeeds only after the given number of others have failed. */
    private static ConnectionSource withSlowFirstLogin(int failures) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        List<Thread> failed = new CopyOnWriteArrayList<>();
        return new ConnectionSource(Intercepted.of(DataSource.class, TestDatabase.h2(), method -> {
            if (method.equals("getConnection")) {
                if (!isFirst.getAndSet(false)) {
                    failed.add(Thread.currentThread());
                    throw new SQLException("User has exceeded max_user_connections", "42000", 1226);
                }
                await().dontCatchUncaughtExceptions()
                        .atMost(Duration.ofMinutes(1))
                        .until(() ->
                                failed.size() >= failures && failed.stream().noneMatch(Thread::isAlive));
            }
            return true;
        }));
    }

    @Test
    void slowLoginSucceedsAlthoughItHasTheLastFreeConnection() throws SQLException {
        try (Connection connection = withSlowFirstLogin(2).open()) {
            assertThat(connection.isValid(1)).isTrue();
        }
    }

    @Test
    void refusalIsReportedOnceTheFirstLoginHasHadTenSeconds() {
        long start = System.nanoTime();

        assertThatThrownBy(withSlowFirstLogin(3)::open).hasMessageContaining("max_user_connections");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(10));
    }
}
