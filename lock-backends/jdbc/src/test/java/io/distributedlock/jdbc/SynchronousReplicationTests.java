package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("stores")
@DisplayName("While PostgreSQL waits for a synchronous standby")
class SynchronousReplicationTests {

    private static final String WAITING = " from pg_stat_activity where wait_event = 'SyncRep'";

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private final TestDatabase database = new TestDatabase(postgres.url());

    @BeforeEach
    void createTable() throws SQLException {
        database.createTable();
        database.execute("delete from distributed_lock");
        database.execute("create table if not exists probe (id int)");
        database.execute("alter role current_user set client_min_messages = error");
    }

    @AfterEach
    void restoreStandby() throws SQLException {
        requireStandby("");
        await().atMost(Duration.ofMinutes(1)).until(() -> count("select count(*)" + WAITING) == 0);
    }

    private void requireStandby(String name) throws SQLException {
        database.execute("alter system set synchronous_standby_names = '" + name + "'");
        database.execute("select pg_reload_conf()");
    }

    /** The server applies the setting asynchronously, so this returns only when a commit has waited. */
    private void loseStandby() throws SQLException {
        requireStandby("nobody");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            FutureTask<?> probe = inBackground(() -> database.execute("insert into probe values (1)"));
            await().atMost(Duration.ofMinutes(1)).until(() -> probe.isDone() || count("select count(*)" + WAITING) > 0);
            boolean waited = !probe.isDone();
            interruptUntilDone("pg_cancel_backend", probe);
            return waited;
        });
    }

    private void interruptUntilDone(String function, Future<?> call) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    database.execute("select " + function + "(pid)" + WAITING);
                    return call.isDone();
                });
    }

    private static FutureTask<?> inBackground(Replies.Action action) {
        FutureTask<?> task = new FutureTask<>(() -> {
            action.run();
            return null;
        });
        new Thread(task).start();
        return task;
    }

    private int count(String query) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            result.next();
            return result.getInt(1);
        }
    }

    @Test
    void timeoutsGrantAndRenewNothing() throws Exception {
        nothingSucceedsUntilTheStandbyIsBack(database);
    }

    @Test
    void timeoutsBehindAPoolerGrantAndRenewNothing() throws Exception {
        try (PgBouncer pooler = PgBouncer.before(postgres.url())) {
            nothingSucceedsUntilTheStandbyIsBack(new TestDatabase(pooler.url()));
        }
    }

    /** Names "a" and "c" share one connection, and "b" uses the other. */
    private void nothingSucceedsUntilTheStandbyIsBack(TestDatabase source) throws Exception {
        try (Client client = Client.of(source)) {
            JdbcLockBackend backend = client.backend();
            List<LockGrant> held = List.of(hold(backend, "a"), hold(backend, "c"));
            LockClaim claim = longClaim("b");
            loseStandby();

            // The second attempt finds what the first one has committed locally.
            for (int attempt = 1; attempt <= 2; attempt++) {
                CompletableFuture<List<Renewal>> renewals = backend.renew(held);
                CompletableFuture<?> grant = backend.acquire(claim);

                assertThatThrownBy(() -> grant.get(1, TimeUnit.MINUTES))
                        .hasMessageContaining("synchronous replication")
                        .hasMessageContaining("synchronous_standby_names");
                assertThat(renewals.get(1, TimeUnit.MINUTES)).hasOnlyElementsOfType(Renewal.Unknown.class);
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> count("select count(*)" + WAITING) <= 2);

            restoreStandby();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> backend.acquire(claim).get().isPresent());
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> backend.renew(held).get().stream().allMatch(Renewal.Renewed.class::isInstance));
        }
    }

    private static LockClaim longClaim(String name) {
        return Client.claim(name).withLeaseTime(Duration.ofHours(1));
    }

    private static LockGrant hold(JdbcLockBackend backend, String name) {
        LockClaim claim = longClaim(name);
        return await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> backend.acquire(claim).get().orElseThrow(), _ -> true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_cancel_backend", "pg_terminate_backend"})
    void interruptedCommitsGrantNothingAndLeaveNoNote(String function) throws Exception {
        try (Client client = Client.of(database)) {
            LockClaim claim = longClaim("a");
            loseStandby();

            for (int attempt = 1; attempt <= 2; attempt++) {
                CompletableFuture<?> grant = client.backend().acquire(claim);
                CompletableFuture<?> note = client.backend().leaveNote("b", 1, "text");
                interruptUntilDone(function, CompletableFuture.allOf(grant, note));

                assertThat(grant).as("grant, attempt %d", attempt).isCompletedExceptionally();
                assertThat(note).as("note, attempt %d", attempt).isCompletedExceptionally();
            }
        }
    }

    @Test
    void cancelledBatchIsNotConfirmed() throws Exception {
        LockTable table = LockTables.open(database);
        try {
            table.write("", new Write("a", 0, 1, ""));
            table.write("", new Write("b", 0, 1, ""));
            loseStandby();

            FutureTask<?> batch = inBackground(() ->
                    new BatchStatements(table, "").write(List.of(new Write("a", 1, 2, ""), new Write("b", 1, 3, ""))));
            interruptUntilDone("pg_cancel_backend", batch);

            assertThatThrownBy(batch::get).hasCauseInstanceOf(UnconfirmedCommitException.class);
        } finally {
            table.connection().close();
        }
    }

    @Test
    void otherWarningsDoNotFailAWrite() throws Exception {
        database.execute("create function warn() returns trigger language plpgsql"
                + " as 'begin raise warning ''audited''; return new; end'");
        try (Client client = Client.of(database)) {
            database.execute("create trigger warn before insert or update on distributed_lock"
                    + " for each row execute function warn()");

            assertThat(client.tryAcquire("a")).isPresent();
        } finally {
            database.execute("drop function warn cascade");
        }
    }
}
