package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application with leases of 15 s and locks in its database. It holds ten locks, and keeps taking others. */
final class BusyShop implements AutoCloseable {

    private static final int CALLERS = 4;
    private static final Duration RECOVERY = Duration.ofSeconds(45);

    private final String url;
    private final ConfigurableApplicationContext context;
    private final HikariDataSource pool;
    private final List<Lease> held;
    private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(CALLERS);
    private final AtomicIntegerArray calls = new AtomicIntegerArray(CALLERS);
    private final AtomicInteger sales = new AtomicInteger();

    @ImportAutoConfiguration({
        DataSourceAutoConfiguration.class,
        JdbcLockAutoConfiguration.class,
        LockAutoConfiguration.class
    })
    static class Application {}

    BusyShop(String url) {
        this.url = url;
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "spring.datasource.url=" + url,
                        "lock.backend=jdbc",
                        "lock.jdbc.initialize-schema=always",
                        "lock.lease-time=15s")
                .run();
        pool = context.getBean(HikariDataSource.class);
        new JdbcTemplate(pool).execute("create table sale (id int primary key)");
        LockManager locks = context.getBean(LockManager.class);
        held = IntStream.range(0, 10)
                .mapToObj(i -> locks.acquireAsync(LockRequest.of("held:" + i)).join())
                .toList();
        IntStream.range(0, CALLERS)
                .forEach(caller ->
                        callers.scheduleWithFixedDelay(() -> call(locks, caller), 0, 100, TimeUnit.MILLISECONDS));
        awaitCalls();
    }

    private void call(LockManager locks, int caller) {
        try {
            locks.acquire(LockRequest.of("order:" + caller)).close();
            calls.incrementAndGet(caller);
        } catch (LockException _) {
            // The tests wait for calls that succeed.
        }
    }

    /** Waits until each caller has had its lock ten more times. */
    private void awaitCalls() {
        for (int i = 0; i < CALLERS; i++) {
            int caller = i;
            int wanted = calls.get(caller) + 10;
            await("progress").atMost(RECOVERY).until(() -> calls.get(caller) >= wanted);
        }
    }

    /** Waits until shortly before the next renewal, when a fault leaves the held locks the least time. */
    void awaitDueRenewal() {
        await("progress")
                .atMost(RECOVERY)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> held.get(0).remaining().toSeconds() < 9);
    }

    /** Asserts that the locks recover from a fault, and that the application has lost nothing. */
    void assertSurvives() throws SQLException {
        awaitCalls();
        assertHasItsDatabase();
        assertKeepsItsLocks();
    }

    /**
     * Like {@link #assertSurvives}, but a request for a connection may time out first. With or without locks, MariaDB's
     * driver waits 30 s for a stalled host, which is also the pool's timeout.
     */
    void assertSurvivesAStalledHost() {
        awaitCalls();
        await().atMost(RECOVERY.plusSeconds(2 * 30))
                .ignoreException(SQLTransientConnectionException.class)
                .untilAsserted(this::assertHasItsPool);
        assertKeepsItsLocks();
    }

    /** Asserts that the application can open a connection, and commit on all those of its pool at once. */
    private void assertHasItsDatabase() throws SQLException {
        await().atMost(RECOVERY).ignoreExceptions().untilAsserted(() -> {
            try (Connection connection = DriverManager.getConnection(url)) {
                assertThat(connection.isValid(5)).isTrue();
            }
        });
        assertHasItsPool();
    }

    private void assertHasItsPool() throws SQLException {
        pool.getHikariPoolMXBean().softEvictConnections(); // as they would be at the end of their lifetime
        List<Connection> borrowed = new ArrayList<>();
        try {
            while (borrowed.size() < pool.getMaximumPoolSize()) {
                Connection connection = pool.getConnection();
                borrowed.add(connection);
                try (Statement statement = connection.createStatement()) {
                    assertThat(statement.executeUpdate("insert into sale values (" + sales.incrementAndGet() + ")"))
                            .isOne();
                }
            }
        } finally {
            for (Connection connection : borrowed) {
                connection.close();
            }
        }
    }

    /** Asserts that the ten locks stay held for longer than their present leases. */
    private void assertKeepsItsLocks() {
        for (Lease lease : held) {
            assertThat(lease.isHeld()).as(lease.name()).isTrue();
        }
        Duration longest =
                held.stream().map(Lease::remaining).max(Duration::compareTo).orElseThrow();
        await().during(longest)
                .atMost(longest.plus(RECOVERY))
                .failFast(() -> assertThat(held).allMatch(Lease::isHeld))
                .until(() -> true);
    }

    @Override
    public void close() {
        callers.shutdownNow();
        context.close();
    }
}
