package io.distributedlock.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.spi.queue.WriteResult;
import io.distributedlock.spi.queue.WriteResult.Status;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent writers, lost replies, cleanup and the clock, with the order of statements fixed by the test. */
abstract class LockTableContract {

    private static final String PREFIX = "test:";
    private static final Duration HOUR = Duration.ofHours(1);

    /** A lock without claims, whose last token is 1. */
    private static final String FREE = "1";

    private final SQLException lost = new SQLException("The reply was lost");
    private final Replies replies = new Replies();
    LockTable one;
    private LockTable two;

    abstract TestDatabase database();

    @BeforeEach
    void connect() throws SQLException {
        database().createTable();
        database().execute("delete from " + database().table());
        one = LockTables.open(database(), replies.of(database()));
        two = LockTables.open(database(), database());
    }

    @AfterEach
    void disconnect() throws SQLException {
        one.connection().close();
        two.connection().close();
    }

    private Stored stored(String name) throws SQLException {
        return two.read(PREFIX + name);
    }

    private void insert(String... names) throws SQLException {
        for (String name : names) {
            assertThat(two.write(PREFIX, new Write(name, 0, 1, FREE))).isPresent();
        }
    }

    void age(Duration time) throws SQLException {
        database()
                .execute("update %s set written = written - %d"
                        .formatted(database().table(), time.toNanos() / 1_000));
    }

    @Test
    void namesThatDifferInCaseAccentsOrTrailingSpacesHaveSeparateRows() throws SQLException {
        insert("a", "A", "a ", "\u00E4");

        assertThat(one.mergesNames()).isFalse();
    }

    @Test
    void columnThatMergesNamesIsDetected() throws SQLException {
        assumeTrue(database().plain() == null, "the plain dialect's keys are hashes");
        List<String> types = switch (one.dialect()) {
            case H2, PLAIN -> List.of("varchar_ignorecase(700)");
            case POSTGRESQL -> List.of("char(700)");
            case MYSQL, MARIADB ->
                List.of("varchar(700) collate utf8mb4_general_ci", "varchar(700) collate utf8mb4_bin");
        };
        for (String type : types) {
            database().execute("create table merging_lock (name " + type + ")");
            try {
                assertThat(new LockTable(one.connection(), one.dialect(), "merging_lock", false, false).mergesNames())
                        .as(type)
                        .isTrue();
            } finally {
                database().execute("drop table merging_lock");
            }
        }
    }

    @ParameterizedTest(name = "expected version {0}")
    @ValueSource(longs = {0, 1})
    void secondWriterOfAVersionIsRefused(long expected) throws SQLException {
        if (expected != 0) {
            insert("a");
        }
        assertThat(two.write(PREFIX, new Write("a", expected, 2, "first"))).isPresent();

        assertThat(one.write(PREFIX, new Write("a", expected, 3, "second"))).isEmpty();

        assertThat(stored("a").queue()).isEqualTo("first");
    }

    @ParameterizedTest(name = "another writer has changed {0}")
    @ValueSource(strings = {"none", "a", "b", "c", "ac", "abc"})
    void batchWritesAndReportsOnlyUnchangedRows(String changed) throws SQLException {
        insert("a", "b", "c");
        List<Write> batch =
                List.of(new Write("a", 1, 11, "own"), new Write("b", 1, 12, "own"), new Write("c", 1, 13, "own"));
        for (Write write : batch) {
            if (changed.contains(write.name())) {
                two.write(PREFIX, new Write(write.name(), 1, 2, "foreign"));
            }
        }

        List<WriteResult> times = new BatchStatements(one, PREFIX).write(batch);

        assertThat(times).hasSameSizeAs(batch);
        for (int i = 0; i < batch.size(); i++) {
            Stored row = stored(batch.get(i).name());
            boolean refused = changed.contains(batch.get(i).name());
            assertThat(row.queue()).isEqualTo(refused ? "foreign" : "own");
            assertThat(times.get(i))
                    .isEqualTo(refused ? WriteResult.of(Status.REFUSED) : WriteResult.written(row.written()));
        }
    }

    @Test
    void batchInsertsOnlyRowsThatAreAbsent() throws SQLException {
        insert("b", "c");
        BatchStatements batch = new BatchStatements(one, PREFIX);

        List<WriteResult> results = batch.write(List.of(
                new Write("a", 0, 11, "own"),
                new Write("b", 0, 12, "own"),
                new Write("c", 1, 13, "own"),
                new Write("d", 0, 14, "own")));

        List<Stored> rows = batch.read(List.of("a", "b", "c", "d", "absent"));
        assertThat(rows).extracting(Stored::version).containsExactly(11L, 1L, 13L, 14L, 0L);
        assertThat(results)
                .containsExactly(
                        WriteResult.written(rows.get(0).written()),
                        WriteResult.of(Status.REFUSED),
                        WriteResult.written(rows.get(2).written()),
                        WriteResult.written(rows.get(3).written()));
    }

    @Test
    void batchKeepsNamesAsText() throws SQLException {
        List<String> names =
                List.of("A", "NULL", "a", "a ", "a\"b\\c", "it's", "%s?", "{x,y}", "\u00E4", "\uD83D\uDD12");
        BatchStatements batch = new BatchStatements(one, "");

        batch.write(names.stream()
                .map(name -> new Write(name, 0, 1 + names.indexOf(name), ""))
                .toList());
        batch.write(names.stream()
                .map(name -> new Write(name, 1 + names.indexOf(name), 100 + names.indexOf(name), textOf(name)))
                .toList());

        assertThat(batch.read(names))
                .extracting(Stored::queue)
                .isEqualTo(names.stream().map(this::textOf).toList());
        for (String name : names) {
            assertThat(two.read(name).queue()).isEqualTo(textOf(name));
        }
    }

    /** Records are ASCII, which is all that a plain table has to hold. */
    private String textOf(String name) {
        return database().plain() == null ? name : URLEncoder.encode(name, UTF_8);
    }

    @Test
    void updateDoesNotRestoreADeletedRow() throws SQLException {
        insert("b");

        assertThat(one.write(PREFIX, new Write("a", 1, 2, "own"))).isEmpty();
        assertThat(new BatchStatements(one, PREFIX)
                        .write(List.of(new Write("a", 1, 3, "own"), new Write("b", 1, 4, "own"))))
                .extracting(WriteResult::status)
                .containsExactly(Status.REFUSED, Status.WRITTEN);

        assertThat(stored("a").version()).isZero();
    }

    @Test
    void retryDoesNotTakeAForeignWriteForItsOwn() throws SQLException {
        insert("a");

        assertThatThrownBy(() -> one.writeAgain(PREFIX, new Write("a", 0, 2, "own"), lost))
                .isSameAs(lost);

        assertThat(stored("a").queue()).isEqualTo(FREE);
    }

    @Test
    void retryOfABatchConfirmsRepeatsOrLeavesOpenEachWrite() throws SQLException {
        Write arrived = new Write("a", 0, 1, "own");
        OptionalLong time = one.write(PREFIX, arrived);
        insert("c");

        List<WriteResult> results = new BatchStatements(one, PREFIX)
                .writeAgain(List.of(arrived, new Write("b", 0, 2, "own"), new Write("c", 0, 3, "own")), lost);

        assertThat(results)
                .containsExactly(
                        WriteResult.of(time),
                        WriteResult.written(stored("b").written()),
                        WriteResult.of(Status.UNKNOWN));
        assertThat(stored("a").version()).as("confirmed by another commit").isNotEqualTo(arrived.version());
        assertThat(stored("c").queue()).isEqualTo(FREE);
    }

    @Test
    void retryRepeatsAWriteThatDidNotArrive() throws SQLException {
        insert("a");

        OptionalLong time = one.writeAgain(PREFIX, new Write("a", 1, 2, "own"), lost);

        assertThat(time).hasValue(stored("a").written());
        assertThat(stored("a").queue()).isEqualTo("own");
    }

    @Test
    void retryIsRefusedIfAnotherWriterPrecedesTheRepetition() throws SQLException {
        insert("a");
        replies.beforeNext(() -> two.write(PREFIX, new Write("a", 1, 3, "foreign")));

        assertThat(one.writeAgain(PREFIX, new Write("a", 1, 2, "own"), lost)).isEmpty();

        assertThat(stored("a").queue()).isEqualTo("foreign");
    }

    @Test
    void retryConfirmsAVisibleWriteByAnotherCommit() throws SQLException {
        Write write = new Write("a", 0, 1, "own");
        OptionalLong time = one.write(PREFIX, write);

        assertThat(one.writeAgain(PREFIX, write, lost)).isEqualTo(time);

        assertThat(stored("a").version()).isNotEqualTo(write.version());
        assertThat(stored("a").written()).isEqualTo(time.orElseThrow());
        assertThat(stored("a").queue()).isEqualTo("own");
    }

    @Test
    void retryFailsIfAnotherWriterPrecedesTheConfirmation() throws SQLException {
        Write write = new Write("a", 0, 1, "own");
        one.write(PREFIX, write);
        replies.beforeNext(() -> two.write(PREFIX, new Write("a", 1, 2, "foreign")));

        assertThatThrownBy(() -> one.writeAgain(PREFIX, write, lost)).isSameAs(lost);

        assertThat(stored("a").version()).isEqualTo(2);
    }

    @ParameterizedTest(name = "after an earlier note: {0}")
    @ValueSource(booleans = {false, true})
    void laterHolderWinsARaceForTheNote(boolean exists) throws Exception {
        try (Client earlier = intercepted();
                Client later = Client.of(database())) {
            if (exists) {
                leaveNote(later, 1, "first");
            }
            replies.beforeNext(() -> leaveNote(later, 3, "later"));

            assertThat(leaveNote(earlier, 2, "earlier")).isFalse();

            assertThat(later.backend().note("a", 3).get(1, TimeUnit.MINUTES))
                    .map(LockInfo.Note::text)
                    .contains("later");
        }
    }

    @ParameterizedTest(name = "and a later holder creates it again: {0}")
    @ValueSource(booleans = {false, true})
    void noteIsReadAgainIfTheCleanupDeletesItsRow(boolean recreated) throws Exception {
        try (Client earlier = intercepted();
                Client later = Client.of(database())) {
            leaveNote(later, 1, "");
            age(HOUR.multipliedBy(2));
            replies.beforeNext(() -> {
                cleanUp(two, HOUR);
                assertThat(rows()).isZero();
                if (recreated) {
                    try (Client restarted = Client.of(database())) {
                        leaveNote(restarted, 3, "later");
                    }
                }
            });

            assertThat(leaveNote(earlier, 2, "earlier")).isEqualTo(!recreated);

            assertThat(note(later)).contains(recreated ? "later" : "earlier");
        }
    }

    /** The check is over, so that the next reply belongs to the test's own request. */
    private Client intercepted() throws Exception {
        Client client = new Client(database().backend(replies.of(database()), "test"));
        client.backend().check().get(1, TimeUnit.MINUTES);
        return client;
    }

    private static Optional<String> note(Client client) throws Exception {
        return client.backend().note("a", 0).get(1, TimeUnit.MINUTES).map(LockInfo.Note::text);
    }

    private static boolean leaveNote(Client client, long token, String text) throws Exception {
        return client.backend().leaveNote("a", token, text).get(1, TimeUnit.MINUTES);
    }

    @Test
    void cleanupSparesARowThatIsWrittenAfterItWasFoundFree() throws SQLException {
        insert("a", "b");
        age(HOUR.multipliedBy(2));
        replies.beforeNext(() -> two.write(PREFIX, new Write("a", 1, 2, "taken")));

        cleanUp(one, HOUR);

        assertThat(stored("a").queue()).isEqualTo("taken");
        assertThat(stored("b").version()).isZero();
    }

    @ParameterizedTest(name = "after another cleanup has deleted them: {0}")
    @ValueSource(booleans = {false, true})
    void cleanupSparesALockAndANoteThatAreUsedAfterTheyWereFoundFree(boolean deleted) throws Exception {
        try (Client client = Client.of(database())) {
            insert("a");
            leaveNote(client, 1, "");
            age(HOUR.multipliedBy(2));
            replies.beforeNext(() -> {
                if (deleted) {
                    cleanUp(two, HOUR);
                    assertThat(rows()).isZero();
                }
                client.backend().acquire(Client.claim("a").withLeaseTime(HOUR)).get(1, TimeUnit.MINUTES);
                leaveNote(client, 2, "new");
            });

            cleanUp(one, HOUR);

            assertThat(stored("a").isFree()).isFalse();
            assertThat(note(client)).contains("new");
        }
    }

    @Test
    void cleanupContinuesIfAnotherOneDeletesARowFirst() throws SQLException {
        insert("a", "b");
        age(HOUR.multipliedBy(2));
        replies.beforeNext(() -> two.delete(PREFIX + "a"));

        cleanUp(one, HOUR);

        assertThat(rows()).isZero();
    }

    @Test
    void cleanupDeletesOnlyRowsThatAreOldAndFree() throws Exception {
        Duration day = Duration.ofDays(1);
        try (Client client = Client.of(database())) {
            JdbcLockBackend backend = client.backend();
            backend.acquire(Client.claim("held").withLeaseTime(day)).get(1, TimeUnit.MINUTES);
            var kept = Client.claim("kept").withLeaseTime(day);
            backend.acquire(kept).get(1, TimeUnit.MINUTES);
            backend.release(kept, day).get(1, TimeUnit.MINUTES);
            leaveNote(client, 1, "note");
        }
        two.write(PREFIX, new Write("unreadable", 0, 1, "a later format"));
        insert("old");
        age(HOUR);
        insert("recent");
        age(HOUR.dividedBy(2));

        cleanUp(one, HOUR);

        for (String name : List.of("held", "kept", "a\nnote", "unreadable", "recent")) {
            assertThat(stored(name).version()).as(name).isNotZero();
        }
        assertThat(stored("old").version()).isZero();
    }

    @Test
    void cleanupReadsOneBatchAtATimeWhateverTheAgeOfItsRows() throws Exception {
        assumeTrue(database().plain() == null, "the plain dialect reads only old rows");
        insertMany("old", TableCleanup.BATCH + 1);
        age(HOUR.multipliedBy(2));
        insertMany("fresh", TableCleanup.BATCH);

        assertThat(one.deleteFree(HOUR, "")).hasValue(PREFIX + "fresh" + (999 + TableCleanup.BATCH));
        assertThat(rows()).isEqualTo(2 * TableCleanup.BATCH + 1);

        try (Client client = Client.of(database())) {
            client.backend().deleteUnused();
        }
        assertThat(rows()).isEqualTo(TableCleanup.BATCH);
    }

    private static void cleanUp(LockTable table, Duration unusedFor) throws SQLException {
        Optional<String> next = table.deleteFree(unusedFor, "");
        while (next.isPresent()) {
            next = table.deleteFree(unusedFor, next.get());
        }
    }

    void insertMany(String name, int count) throws SQLException {
        long now = two.write(PREFIX, new Write(name + 1000, 0, 1, FREE)).orElseThrow();
        database()
                .execute(IntStream.range(1001, 1000 + count)
                        .mapToObj(i -> "('%s', %d, %d, '%s')".formatted(PREFIX + name + i, i, now, FREE))
                        .collect(Collectors.joining(
                                ", ", "insert into distributed_lock (name, version, written, queue) values ", "")));
    }

    int rows() throws SQLException {
        return database().count(database().table());
    }

    @Test
    void cleanupSkipsARowThatIsLocked() throws SQLException {
        assumeTrue(database().plain() == null, "plain SQL cannot skip a locked row");
        insert("a", "b", "c");
        age(HOUR.multipliedBy(2));
        try (Connection other = database().getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.executeUpdate("update distributed_lock set version = 2 where name = 'test:b'");

            cleanUp(one, HOUR);

            other.commit();
        }
        assertThat(rows()).isOne();
        assertThat(stored("b").version()).isEqualTo(2);
    }

    @Test
    void cleanupDeletesNotesWithoutTextAfterAnHour() throws Exception {
        try (Client client = Client.of(database())) {
            client.backend().note("read", 1).get(1, TimeUnit.MINUTES);
            client.backend().leaveNote("similar", 1, "1 0 - ").get(1, TimeUnit.MINUTES);
            leaveNote(client, 1, "note");
            leaveNote(client, 1, "");
        }
        age(HOUR.dividedBy(2));
        cleanUp(one, Duration.ZERO);
        assertThat(rows()).isEqualTo(3);

        age(HOUR);
        cleanUp(one, HOUR);

        assertThat(rows()).isOne();
        assertThat(stored("similar\nnote").version()).isNotZero();
    }

    @Test
    void statementsUseTheCurrentTimeInMicroseconds() throws SQLException {
        insert("a", "b", "c");
        age(HOUR);
        Stored old = stored("a");
        assertThat(old.now() - old.written()).isGreaterThanOrEqualTo(HOUR.toNanos() / 1_000);

        long updated = one.write(PREFIX, new Write("a", 1, 2, FREE)).orElseThrow();
        long inserted = one.write(PREFIX, new Write("d", 0, 3, FREE)).orElseThrow();
        long renewed = new BatchStatements(one, PREFIX)
                .write(List.of(new Write("b", 1, 4, FREE), new Write("c", 1, 5, FREE)))
                .get(1)
                .time();
        long now = stored("a").now();

        assertThat(List.of(old.now(), updated, inserted, renewed, now)).isSorted();
        assertThat(Duration.between(Instant.EPOCH.plus(now, ChronoUnit.MICROS), Instant.now())
                        .abs())
                .isLessThan(Duration.ofMinutes(5));
    }
}
