package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.BatchScope;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.spi.queue.WriteResult;
import io.distributedlock.spi.queue.WriteResult.Status;
import io.distributedlock.spi.support.ForwardingLockBackend;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks share statements, but each has its own outcome. */
@Tag("stores")
@DisplayName("Locks that share a statement")
class GroupCommitTests {

    abstract static class Contract {

        /** The backend has two connections, each with its own statements. */
        static final int STRIPES = 2;

        final Replies replies = new Replies();
        final AtomicInteger statements = new AtomicInteger();
        JdbcLockBackend one;
        JdbcLockBackend two;
        private BackendStatus status;

        abstract TestDatabase database();

        @BeforeEach
        void connect() throws Exception {
            database().execute("drop table if exists distributed_lock");
            database().createTable();
            one = new JdbcLockBackend(replies.of(database()), "test", TestDatabase.TABLE);
            two = new JdbcLockBackend(database(), "test", TestDatabase.TABLE);
            status = resultOf(one.check());
            resultOf(two.check());
            replies.beforeEach(statements::incrementAndGet);
        }

        @AfterEach
        void disconnect() {
            one.close();
            two.close();
        }

        static <T> T resultOf(CompletableFuture<T> reply) throws Exception {
            return reply.get(30, TimeUnit.SECONDS);
        }

        /** Claims of the locks "0", "1" and so on, which do not wait. */
        static List<LockClaim> claims(int count) {
            return IntStream.range(0, count)
                    .mapToObj(i -> Client.claim("" + i)
                            .withLeaseTime(Duration.ofMinutes(5))
                            .withWaitTime(Duration.ZERO))
                    .toList();
        }

        static <T> List<CompletableFuture<T>> together(
                List<LockClaim> claims, Function<LockClaim, CompletableFuture<T>> request) {
            List<CompletableFuture<T>> replies = new ArrayList<>();
            BatchScope.send(() -> claims.forEach(claim -> replies.add(request.apply(claim))));
            return replies;
        }

        static <T> List<T> resultsOf(List<CompletableFuture<T>> replies) throws Exception {
            List<T> results = new ArrayList<>();
            for (CompletableFuture<T> reply : replies) {
                results.add(resultOf(reply));
            }
            return results;
        }

        List<LockGrant> acquire(List<LockClaim> claims) throws Exception {
            return resultsOf(together(claims, one::acquire)).stream()
                    .map(Optional::orElseThrow)
                    .toList();
        }

        List<CompletableFuture<Boolean>> release(List<LockClaim> claims) {
            return together(claims, claim -> one.release(claim, Duration.ZERO));
        }

        @Test
        void callWithTwentyFreeLocksTakesFourStatements() throws Exception {
            List<LockRequest> requests = IntStream.range(0, 20)
                    .mapToObj(i -> LockRequest.of("" + i)
                            .waitTime(Duration.ofMinutes(1))
                            .leaseTime(Duration.ofMinutes(5)))
                    .toList();
            LockBackend checked = new ForwardingLockBackend() {
                @Override
                protected LockBackend delegate() {
                    return one;
                }

                @Override
                public CompletableFuture<BackendStatus> check() {
                    return CompletableFuture.completedFuture(status); // its statements would be counted
                }
            };
            try (LockEngine locks = LockEngine.builder(checked).build()) {
                for (int call = 0; call < 2; call++) { // new rows, then known ones
                    statements.set(0);

                    locks.acquireAll(requests).close();

                    assertThat(statements).hasValue(2 * STRIPES);
                }
            }
        }

        @Test
        void locksThatAnotherInstanceUsedLastAreReadTogether() throws Exception {
            List<LockClaim> earlier = claims(40);
            resultsOf(together(earlier, two::acquire));
            resultsOf(together(earlier, claim -> two.release(claim, Duration.ZERO)));

            acquire(claims(40));

            assertThat(statements).as("an insert, a read and an update").hasValue(3 * STRIPES);
        }

        @Test
        void eachClaimAndReleaseHasItsOwnOutcome() throws Exception {
            resultOf(two.acquire(claims(1).get(0)));
            List<LockClaim> claims = claims(20);

            List<Optional<LockGrant>> grants = resultsOf(together(claims, one::acquire));
            resultOf(two.forceRelease("1"));
            CompletableFuture<Optional<LockGrant>> waiting = two.acquire(Client.claim("2"));
            resultOf(two.inspect("2")); // runs after the claim was queued
            List<Boolean> released = resultsOf(release(claims.subList(1, 20)));

            assertThat(grants.get(0)).isEmpty();
            assertThat(grants.subList(1, 20)).allMatch(Optional::isPresent);
            assertThat(released.get(0)).as("the lock that was revoked").isFalse();
            assertThat(released.subList(1, 19)).containsOnly(true);
            assertThat(resultOf(waiting)).isPresent();
        }

        @Test
        void twoInstancesThatClaimTheSameLocksInOppositeOrderGetEachOnce() throws Exception {
            for (int round = 0; round < 6; round++) {
                if (round % 2 == 0) {
                    database().execute("delete from distributed_lock");
                }
                List<LockClaim> ascending = claims(100);
                List<LockClaim> descending = new ArrayList<>(claims(100));
                Collections.reverse(descending);

                var first = together(ascending, one::acquire);
                var second = together(descending, two::acquire);

                for (int i = 0; i < 100; i++) {
                    assertThat(resultOf(first.get(i)).isPresent())
                            .isNotEqualTo(resultOf(second.get(99 - i)).isPresent());
                }
                resultsOf(release(ascending));
                resultsOf(together(descending, claim -> two.release(claim, Duration.ZERO)));
            }
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "select * from distributed_lock where name = 'test:0' for update",
                    "delete from distributed_lock where name = 'test:0'"
                })
        void lockedRowIsSkipped(String statement) throws Exception {
            List<LockClaim> earlier = claims(20);
            acquire(earlier);
            resultsOf(release(earlier));

            assertOnlyTheFirstLockFails(statement);
        }

        @Test
        void uncommittedRowFailsOnlyItsLock() throws Exception {
            assertOnlyTheFirstLockFails(
                    "insert into distributed_lock (name, version, written, queue) values ('test:0', 1, 1, '')");
        }

        private void assertOnlyTheFirstLockFails(String statement) throws Exception {
            try (Connection open = database().getConnection()) {
                StuckRowTests.Contract.begin(open, statement);

                var grants = together(claims(20), one::acquire);

                assertThat(resultsOf(grants.subList(1, 20))).allMatch(Optional::isPresent);
                assertThatThrownBy(() -> resultOf(grants.get(0))).hasMessageContaining("is locked by something else");
            }
        }

        @Test
        void rowThatTheDatabaseRejectsFailsOnlyItsLock() throws Exception {
            List<LockClaim> claims = claims(20);
            List<LockGrant> held = acquire(claims);
            rejectWritesOfTheFirstLock();

            List<Renewal> renewals = resultOf(one.renew(held));
            var releases = release(claims);
            List<Boolean> released = resultsOf(releases.subList(1, 20));

            assertThat(renewals.get(0)).isInstanceOf(Renewal.Unknown.class);
            assertThat(renewals.subList(1, 20)).hasOnlyElementsOfType(Renewal.Renewed.class);
            assertThat(released).containsOnly(true);
            assertThatThrownBy(() -> resultOf(releases.get(0))).hasMessageContaining("rejected");
        }

        abstract void rejectWritesOfTheFirstLock() throws SQLException;

        @Test
        void lostReplyGrantsNothingThatWasNotWrittenAgain() throws Exception {
            replies.beforeNext(() -> {
                resultOf(two.forceRelease("0"));
                assertThat(resultOf(two.acquire(claims(1).get(0)))).isPresent();
                throw new SQLException("The reply was lost", "08006");
            });

            List<Optional<LockGrant>> grants = resultsOf(together(ofOneStripe(claims(20)), one::acquire));

            assertThat(grants.get(0)).isEmpty();
            assertThat(grants.subList(1, 5)).allMatch(Optional::isPresent);
        }

        @Test
        void lostReplyOfReleasesIsNotReportedAsALostLease() throws Exception {
            List<LockClaim> claims = ofOneStripe(claims(10));
            acquire(claims);
            replies.beforeNext(() -> {
                throw new SQLException("The reply was lost", "08006");
            });

            for (CompletableFuture<Boolean> release : release(claims)) {
                assertThat(resultOf(release.exceptionally(_ -> true))).isTrue();
            }
            assertThat(resultsOf(together(ofOneStripe(claims(10)), two::acquire)))
                    .allMatch(Optional::isPresent);
        }

        private static List<LockClaim> ofOneStripe(List<LockClaim> claims) {
            return claims.stream()
                    .filter(claim -> claim.name().hashCode() % STRIPES == 0)
                    .limit(5)
                    .toList();
        }
    }

    /** For the servers that report only how many rows a statement has written. */
    abstract static class CountingContract extends Contract {

        @Override
        void rejectWritesOfTheFirstLock() throws SQLException {
            database().execute("""
                create trigger reject_first before update on distributed_lock for each row
                if new.name = 'test:0' then signal sqlstate '45000' set message_text = 'rejected'; end if""");
        }

        @Test
        void replacedWriteCannotBeToldFromARefusedOne() throws SQLException {
            LockTable table = LockTables.open(replies.of(database()));
            try (Connection _ = table.connection()) {
                BatchStatements batch = new BatchStatements(table, "");
                batch.write(List.of(new Write("a", 0, 1, ""), new Write("b", 0, 2, ""), new Write("c", 0, 3, "")));
                replies.beforeNext(
                        () -> database().execute("update distributed_lock set version = 99 where name = 'a'"));

                assertThat(batch.write(List.of(
                                new Write("a", 1, 11, ""), new Write("b", 7, 12, ""), new Write("c", 3, 13, ""))))
                        .extracting(WriteResult::status)
                        .containsExactly(Status.UNKNOWN, Status.UNKNOWN, Status.WRITTEN);
            }
        }
    }

    abstract static class PostgresContract extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        void rejectWritesOfTheFirstLock() throws SQLException {
            database()
                    .execute("create or replace function reject() returns trigger language plpgsql"
                            + " as 'begin raise exception ''rejected''; end'");
            database()
                    .execute("create trigger reject_first before update on distributed_lock"
                            + " for each row when (new.name = 'test:0') execute function reject()");
        }
    }

    @Nested
    class OnPostgres extends PostgresContract {

        @Override
        TestDatabase database() {
            return new TestDatabase(postgres.url());
        }
    }

    @Nested
    class BehindPgBouncer extends PostgresContract {

        private static PgBouncer pooler;

        @BeforeAll
        static void startPooler() throws Exception {
            pooler = PgBouncer.before(postgres.url());
        }

        @AfterAll
        static void stopPooler() throws Exception {
            pooler.close();
        }

        @Override
        TestDatabase database() {
            return new TestDatabase(pooler.url());
        }
    }

    @Nested
    class OnMariaDb extends CountingContract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(mariaDb.url());
        }
    }

    @Nested
    class OnMySql extends CountingContract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(mySql.url());
        }
    }
}
