package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.client.TableInitializer;
import io.distributedlock.jdbc.JdbcLockBackend;
import io.distributedlock.testserver.Pgpool;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application behind Pgpool-II survives each fault that it would survive without locks. */
@Tag("topologies")
class PgpoolTests {

    private static final String PLAIN_CLOCK = "select (extract(epoch from clock_timestamp()) * 1000000)::bigint";

    /** With cached connections, Pgpool-II reports the primary's process ID, and so does not look like a pooler. */
    private static Pgpool warmedUp(Duration lag, String... settings) throws Exception {
        Pgpool pgpool = new Pgpool(lag, settings);
        List<Connection> all = new ArrayList<>();
        while (all.size() < Pgpool.CLIENTS) {
            all.add(DriverManager.getConnection(pgpool.url()));
        }
        for (Connection connection : all) {
            connection.close();
        }
        return pgpool;
    }

    private static List<Long> sessionsOfTheLocks(Pgpool pgpool) {
        String query = "select pid from pg_stat_activity where query ~ 'distributed_lock' and pid <> pg_backend_pid()";
        return new JdbcTemplate(new DriverManagerDataSource(pgpool.primaryUrl())).queryForList(query, Long.class);
    }

    @Test
    void firewallForgetsTheConnections() throws Exception {
        try (Pgpool pgpool = warmedUp(Duration.ZERO);
                TcpProxy firewall = new TcpProxy(pgpool.port());
                BusyShop shop = new BusyShop(pgpool.url().replace(":" + pgpool.port(), ":" + firewall.port()))) {
            firewall.silence();

            shop.assertSurvives();
        }
    }

    @Test
    void sessionOfTheLocksStalls() throws Exception {
        try (Pgpool pgpool = warmedUp(Duration.ZERO);
                BusyShop shop = new BusyShop(pgpool.url())) {
            List<Long> sessions = sessionsOfTheLocks(pgpool);
            assertThat(sessions).isNotEmpty();
            sessions.forEach(session -> pgpool.send(Signal.STOP, session));
            try {
                await("progress")
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> !sessions.containsAll(sessionsOfTheLocks(pgpool)));
            } finally {
                sessions.forEach(session -> pgpool.send(Signal.CONT, session));
            }

            shop.assertSurvives();
        }
    }

    @Test
    void standbyCrashes() throws Exception {
        try (Pgpool pgpool = warmedUp(Duration.ZERO);
                BusyShop shop = new BusyShop(pgpool.url())) {
            pgpool.killStandby();

            shop.assertSurvives();
        }
    }

    /** Each query that Pgpool-II may balance goes to a standby that is an hour behind. */
    @ParameterizedTest
    @CsvSource({"true,", "false,", "true, '" + PLAIN_CLOCK + "'", "false, '" + PLAIN_CLOCK + "'"})
    void locksAndNotesAreReadFromThePrimary(boolean hasCachedConnections, @Nullable String dialect) throws Exception {
        Duration lag = Duration.ofHours(1);
        String[] settings = {"write_function_list = 'nextval'", "backend_weight0 = 0"};
        try (Pgpool pgpool = hasCachedConnections ? warmedUp(lag, settings) : new Pgpool(lag, settings)) {
            TableInitializer.forLocks(
                            new DriverManagerDataSource(pgpool.primaryUrl()),
                            "locks",
                            DatabaseInitializationMode.ALWAYS)
                    .withDialect(dialect)
                    .initializeDatabase();
            DataSource database = new DriverManagerDataSource(pgpool.url());
            try (JdbcLockBackend one = new JdbcLockBackend(database, "shop", "locks", dialect);
                    JdbcLockBackend two = new JdbcLockBackend(database, "shop", "locks", dialect);
                    LockEngine first = LockEngine.builder(one).build();
                    LockEngine second = LockEngine.builder(two).build()) {
                one.check().join();
                for (int turn = 0; turn < 6; turn++) {
                    Lease lease = (turn % 2 == 0 ? first : second).acquire(LockRequest.of("report"));
                    // A job finds out from such a note that another instance has run it.
                    assertThat(lease.note().orElse("0")).isEqualTo("" + turn);
                    lease.leaveNote("" + (turn + 1));
                    assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
                }
            }
        }
    }
}
