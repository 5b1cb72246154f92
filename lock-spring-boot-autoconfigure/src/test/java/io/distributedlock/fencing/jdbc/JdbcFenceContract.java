package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.transaction.TransactionDefinition;

/** What a fence guarantees in every database. */
abstract class JdbcFenceContract {

    protected FenceDatabase database;
    protected JdbcFence fence;

    protected abstract FenceDatabase open();

    @BeforeEach
    void begin() {
        database = open();
        // Longer than PostgreSQL's deadlock_timeout of one second.
        fence = database.fence().lockWait(Duration.ofSeconds(2)).build();
    }

    /** Called first by tests that wait for a timeout. A hook for databases that ignore statement timeouts. */
    protected void expectATimeout() {}

    /**
     * Called first by tests in which a transaction waits for a commit. A hook for databases that then report a
     * conflict.
     */
    protected void expectAWaiterToGoOn() {}

    /** Whether this isolation level reads a snapshot, instead of locking what it reads. */
    protected boolean takesSnapshot(int isolation) {
        return true;
    }

    private boolean supports(int isolation) {
        return database.metaData(facts -> facts.supportsTransactionIsolationLevel(isolation));
    }

    @AfterEach
    void end() {
        if (database != null) { // open() may have skipped the test
            database.close();
        }
    }

    @Test
    void greaterTokenEntersAndSmallerOneIsStale() {
        fence.enter("order", token(5, "a"));
        fence.enter("order", token(7, "b"));

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> fence.enter("order", token(6, "a")))
                .satisfies(stale -> assertThat(stale.resource()).isEqualTo("order"))
                .satisfies(stale -> assertThat(stale.fencingToken()).isEqualTo(6));
        assertThat(database.marks()).containsExactly(7L);
    }

    @Test
    void sameHolderEntersAgainButNotAnotherWithItsToken() {
        fence.enter("order", token(5, "a"));
        fence.enter("order", token(5, "a"));

        assertThatThrownBy(() -> fence.enter("order", token(5, "A"))).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void greaterEpochBeatsAnyToken() {
        fence.enter("order", new FencingToken("lock", 1, (1L << 53) - 1, "a"));
        fence.enter("order", new FencingToken("lock", 1023, 1, "b"));

        assertThatThrownBy(() -> fence.enter("order", new FencingToken("lock", 1022, (1L << 53) - 1, "c")))
                .isInstanceOf(StaleTokenException.class);
        assertThat(database.fence().epoch(7).build().epoch()).isEqualTo(7);
    }

    @Test
    void resourcesDifferByEveryCharacter() {
        for (String resource : List.of("order", "Order", "order ", "ordér", "'; drop table lock_fence; --")) {
            fence.enter(resource, token(5, "a"));
        }
        assertThat(database.marks()).hasSize(5);
    }

    @Test
    void missingTableIsNamedWithTheFix() {
        JdbcFence elsewhere = database.fence().table("nowhere").build();
        assertThatIllegalStateException()
                .isThrownBy(() -> elsewhere.enter("order", token(5, "a")))
                .withMessageContaining("no table 'nowhere'")
                .withMessageContaining("io/distributedlock/fencing/jdbc/schema-")
                .withMessageContaining("lock.fencing.jdbc.initialize-schema");
    }

    @Test
    void resourceAndHolderHaveAMaximumLength() {
        fence.enter("r".repeat(700), token(5, "h".repeat(100)));

        assertThatThrownBy(() -> fence.enter("r".repeat(701), token(5, "a"))).hasMessageContaining("from 1 to 700");
        assertThatThrownBy(() -> fence.enter(" ", token(5, "a"))).hasMessageContaining("from 1 to 700");
        assertThatThrownBy(() -> fence.enter("order", token(5, "h".repeat(101))))
                .hasMessageContaining("from 1 to 100");
    }

    @Test
    void rollbackRestoresTheMark() {
        fence.enter("order", token(5, "a"));

        assertThatThrownBy(() -> database.inTransaction(() -> {
                    fence.enter("order", token(9, "b"));
                    fence.enter("another", token(9, "b"));
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");

        assertThat(database.marks()).containsExactly(5L);
        fence.enter("order", token(6, "c"));
    }

    @Test
    void markIsCommittedWithoutATransactionAndWithoutAutoCommit() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.dataSource.getJdbcUrl());
            pool.setAutoCommit(false);

            database.fence(pool).build().enter("order", token(5, "a"));
        }
        assertThat(database.marks()).containsExactly(5L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void secondTransactionWaitsUntilTheFirstCommits(boolean markExists) {
        expectAWaiterToGoOn();
        if (markExists) {
            fence.enter("order", token(1, "z"));
        }
        Held first = new Held(token(5, "a"));
        JdbcFence longWaitFence =
                database.fence().lockWait(Duration.ofMinutes(1)).build();
        CompletableFuture<Void> greater = CompletableFuture.runAsync(() -> longWaitFence.enter("order", token(6, "b")));
        CompletableFuture<Void> smaller = CompletableFuture.runAsync(() -> longWaitFence.enter("order", token(4, "c")));

        assertThatThrownBy(() -> greater.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        first.commit();

        greater.join();
        assertThatThrownBy(smaller::join).hasCauseInstanceOf(StaleTokenException.class);
        assertThat(database.marks()).containsExactly(6L);
    }

    @Test
    void waitEndsAfterTheLockWait() {
        expectATimeout();
        Held first = new Held(token(5, "a"));
        long began = System.nanoTime();

        assertThatThrownBy(() -> fence.enter("order", token(6, "b")))
                .isInstanceOf(QueryTimeoutException.class)
                .hasMessageContaining("'order' could not be entered: another transaction has entered it");

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(20));
        first.commit();
    }

    @Test
    void timeoutOfTheTransactionTakesPrecedence() {
        expectATimeout();
        JdbcFence longWaitFence =
                database.fence().lockWait(Duration.ofMinutes(1)).build();
        Held first = new Held(token(5, "a"));
        long began = System.nanoTime();

        assertThatThrownBy(() -> database.inTransaction(TransactionDefinition.ISOLATION_DEFAULT, 1, () -> {
                    longWaitFence.enter("order", token(6, "b"));
                    return null;
                }))
                .isInstanceOf(TransientDataAccessException.class);

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(20));
        first.commit();
    }

    @Test
    void transactionCanEnterSeveralResources() {
        fence.enter("b", token(9, "z"));

        assertThatThrownBy(() -> database.inTransaction(() -> {
                    fence.enter("a", token(5, "a"));
                    fence.enter("b", token(5, "a"));
                    return null;
                }))
                .isInstanceOf(StaleTokenException.class);
        assertThat(database.marks()).containsExactly(9L);

        database.inTransaction(() -> {
            fence.enter("a", token(10, "a"));
            fence.enter("b", token(10, "a"));
            return null;
        });
        assertThat(database.marks()).containsExactly(10L, 10L);
    }

    @Test
    void newTransactionDoesNotWaitForTheSuspendedOne() {
        JdbcFence longWaitFence =
                database.fence().lockWait(Duration.ofMinutes(1)).build();
        database.inTransaction(() -> {
            longWaitFence.enter("order", token(5, "a"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> database.inNewTransaction(() -> longWaitFence.enter("order", token(5, "a"))))
                    .withMessageContaining("'order'")
                    .withMessageContaining("is suspended");
            database.inNewTransaction(() -> longWaitFence.enter("another", token(5, "a")));
            longWaitFence.enter("order", token(5, "a"));
            return null;
        });
        database.inNewTransaction(() -> longWaitFence.enter("order", token(6, "b")));
        assertThat(database.marks()).containsExactly(5L, 6L);
    }

    @Test
    void deadlockIsNotReportedAsStale() {
        JdbcFence longWaitFence =
                database.fence().lockWait(Duration.ofSeconds(30)).build();
        longWaitFence.enter("a", token(1, "z"));
        longWaitFence.enter("b", token(1, "z"));
        CyclicBarrier bothHaveOne = new CyclicBarrier(2);
        List<CompletableFuture<Void>> both = Stream.of(List.of("a", "b"), List.of("b", "a"))
                .map(resources -> CompletableFuture.runAsync(
                        () -> database.inTransaction(() -> {
                            longWaitFence.enter(resources.get(0), token(5, "a"));
                            await(bothHaveOne);
                            longWaitFence.enter(resources.get(1), token(5, "a"));
                            return null;
                        }),
                        task -> new Thread(task).start()))
                .toList();

        assertThat(both.stream()
                        .map(one -> catchThrowable(one::join))
                        .filter(Objects::nonNull)
                        .toList())
                .isNotEmpty()
                .allSatisfy(error -> assertThat(error).hasCauseInstanceOf(TransientDataAccessException.class));
        database.inTransaction(() -> {
            longWaitFence.enter("a", token(5, "a"));
            longWaitFence.enter("b", token(5, "a"));
            return null;
        });
    }

    private static void await(CyclicBarrier barrier) {
        try {
            barrier.await(30, TimeUnit.SECONDS);
        } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void lateHolderIsStaleInAnyIsolationLevel() {
        fence.enter("order", token(7, "b"));
        for (int isolation : List.of(
                TransactionDefinition.ISOLATION_REPEATABLE_READ, TransactionDefinition.ISOLATION_SERIALIZABLE)) {
            if (!supports(isolation)) {
                continue;
            }
            assertThatThrownBy(() -> database.inTransaction(isolation, TransactionDefinition.TIMEOUT_DEFAULT, () -> {
                        fence.enter("order", token(6, "a"));
                        return null;
                    }))
                    .isInstanceOf(StaleTokenException.class);
        }
    }

    @Test
    void manyHoldersCanCreateTheSameMark() {
        expectAWaiterToGoOn();
        JdbcFence longWaitFence =
                database.fence().lockWait(Duration.ofMinutes(1)).build();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int number : IntStream.rangeClosed(1, 16).toArray()) {
            all.add(CompletableFuture.runAsync(
                    () -> longWaitFence.enter("order", token(number, "h" + number)), task -> new Thread(task).start()));
        }
        for (CompletableFuture<Void> one : all) {
            Throwable refused = catchThrowable(one::join);
            if (refused != null) {
                assertThat(refused)
                        .isInstanceOf(CompletionException.class)
                        .hasCauseInstanceOf(StaleTokenException.class);
            }
        }
        all.get(15).join();
        assertThat(database.marks()).containsExactly(16L);
    }

    @ParameterizedTest
    @ValueSource(ints = {TransactionDefinition.ISOLATION_REPEATABLE_READ, TransactionDefinition.ISOLATION_SERIALIZABLE})
    void transactionWithAnOldSnapshotMustBeRetried(int isolation) {
        assumeTrue(supports(isolation) && takesSnapshot(isolation), "this isolation level takes no snapshot");
        for (boolean markExists : List.of(false, true)) {
            assertThatThrownBy(() -> database.inTransaction(isolation, TransactionDefinition.TIMEOUT_DEFAULT, () -> {
                        database.marks(); // takes the snapshot
                        CompletableFuture.runAsync(() -> fence.enter("order", token(markExists ? 7 : 5, "a")))
                                .join();
                        fence.enter("order", token(9, "b"));
                        return null;
                    }))
                    .isInstanceOf(ConcurrencyFailureException.class);
        }
        assertThat(database.marks()).containsExactly(7L);
    }

    @Test
    void cleanerDeletesOnlyOldMarks() {
        Clock inAMonth = Clock.offset(Clock.systemUTC(), Duration.ofDays(31));
        for (int i = 0; i < 2 * MarkCleaner.STEP + 1; i++) {
            database.insertMark("old" + i, 1, Instant.now());
        }
        database.insertMark("new", 2, inAMonth.instant());
        try (MarkCleaner cleaner = new MarkCleaner(fence, Duration.ofDays(30), inAMonth)) {
            cleaner.clean();
            assertThat(database.marks()).as("before the first fence is entered").hasSize(2 * MarkCleaner.STEP + 2);

            fence.enter("new", token(3, "b"));
            database.jdbc.update(
                    "update %s set touched = ? where %s".formatted(database.table, database.markOf("new")),
                    database.time(inAMonth.instant()));
            cleaner.clean();
            assertThat(database.marks()).containsExactly(3L);
        }
    }

    @ParameterizedTest(name = "entered again with token {0}")
    @ValueSource(longs = {5, 6})
    void cleanerKeepsAnOldMarkThatWasEnteredAgain(long again) {
        fence.enter("used", token(5, "a"));
        fence.enter("unused", token(1, "a"));
        database.jdbc.update(
                "update %s set touched = ?".formatted(database.table),
                database.time(Instant.now().minus(Duration.ofDays(40))));

        fence.enter("used", token(again, "a"));
        try (MarkCleaner cleaner = new MarkCleaner(fence, Duration.ofDays(30))) {
            cleaner.clean();
        }

        assertThat(database.marks()).containsExactly(again);
        assertThatThrownBy(() -> fence.enter("used", token(4, "b"))).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void cleanerKeepsAMarkThatWasJustCreated() {
        fence.enter("order", token(5, "a"));

        try (MarkCleaner cleaner = new MarkCleaner(fence, Duration.ofDays(30))) {
            cleaner.clean();
        }

        assertThat(database.marks()).containsExactly(5L);
    }

    @Test
    void cleanerIgnoresAMissingTable() {
        fence.enter("order", token(3, "b"));
        database.jdbc.execute("drop table " + database.table);
        try (MarkCleaner cleaner = new MarkCleaner(fence, Duration.ofDays(30))) {
            assertThatCode(cleaner::clean).doesNotThrowAnyException();
        }
    }

    protected static FencingToken token(long number, String holder) {
        return new FencingToken("lock", 0, number, holder);
    }

    /** An open transaction that has entered the fence. */
    final class Held {

        private final CountDownLatch mayCommit = new CountDownLatch(1);
        private final CompletableFuture<Void> transaction;

        Held(FencingToken token) {
            CountDownLatch entered = new CountDownLatch(1);
            transaction = CompletableFuture.runAsync(() -> database.inTransaction(() -> {
                fence.enter("order", token);
                entered.countDown();
                await(mayCommit);
                return null;
            }));
            await(entered);
        }

        void commit() {
            mayCommit.countDown();
            transaction.join();
        }

        private static void await(CountDownLatch latch) {
            try {
                assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    void connectionReturnsToThePoolWithoutATimeout() {
        database.dataSource.setMaximumPoolSize(1);
        database.inTransaction(() -> {
            fence.enter("stock", new FencingToken("lock", 0, 1, "holder"));
            return null;
        });
        assertThat(database.jdbc.execute((StatementCallback<Integer>) Statement::getQueryTimeout))
                .isZero();
    }

    @Test
    void cleanupDeletesOneBatchInEachTransaction() {
        database.insertMark("first", 1, Instant.EPOCH.plus(Duration.ofDays(2)));
        database.insertMark("second", 2, Instant.EPOCH.plus(Duration.ofDays(2)));

        assertThat(fence.marks().deleteUntouchedSince(Instant.now(), 1)).isOne();
        assertThat(database.marks()).hasSize(1);
    }
}
