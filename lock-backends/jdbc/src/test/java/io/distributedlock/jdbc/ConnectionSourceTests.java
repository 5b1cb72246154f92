package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timing")
class ConnectionSourceTests {

    @Test
    void slowLoginSucceedsAlthoughTheServerRefusesASecondOne() throws SQLException {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        CompletableFuture<Thread> refused = new CompletableFuture<>();
        DataSource database = Intercepted.of(DataSource.class, TestDatabase.h2(), method -> {
            if (method.equals("getConnection")) {
                if (!isFirst.getAndSet(false)) {
                    refused.complete(Thread.currentThread());
                    throw new SQLException("User has exceeded max_user_connections");
                }
                await().until(() -> refused.isDone() && !refused.join().isAlive());
            }
            return true;
        });

        try (Connection connection = new ConnectionSource(database).open()) {
            assertThat(connection.isValid(1)).isTrue();
        }
    }
}
