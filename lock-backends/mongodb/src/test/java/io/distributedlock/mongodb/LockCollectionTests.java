package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Updates;
import com.mongodb.event.CommandListener;
import com.mongodb.event.CommandStartedEvent;
import com.mongodb.event.CommandSucceededEvent;
import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.spi.queue.WriteResult;
import io.distributedlock.spi.queue.WriteResult.Status;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent writers, unconfirmed writes, cleanup and the clock, with the order of commands fixed by the test. */
@Tag("stores")
class LockCollectionTests {

    private static final Duration HOUR = Duration.ofHours(1);

    /** A lock without claims, whose last token is 1. */
    private static final String FREE = "1";

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);

    private final List<BsonDocument> commands = new CopyOnWriteArrayList<>();
    private final AtomicReference<Runnable> beforeNextReply = new AtomicReference<>(() -> {});
    private final MongoClient observed = MongoClients.create(MongoClientSettings.builder()
            .applyConnectionString(new ConnectionString(mongoDb.url() + "&w=1&readPreference=secondaryPreferred"))
            .addCommandListener(new CommandListener() {
                @Override
                public void commandStarted(CommandStartedEvent event) {
                    commands.add(event.getCommand().clone());
                }

                @Override
                public void commandSucceeded(CommandSucceededEvent event) {
                    beforeNextReply.getAndSet(() -> {}).run();
                }
            })
            .build());
    private final MongoClient client = MongoClients.create(mongoDb.url());
    private final LockCollection one = new LockCollection(documents(observed), "test");
    private final LockCollection two = new LockCollection(documents(client), "test");

    private static MongoCollection<Document> documents(MongoClient client) {
        return client.getDatabase("test").getCollection("distributed_lock");
    }

    @BeforeEach
    void deleteLocks() {
        documents(client).deleteMany(new Document());
    }

    @AfterEach
    void disconnect() {
        observed.close();
        client.close();
    }

    private void insert(String... names) {
        for (String name : names) {
            assertThat(two.write(new Write(name, 0, 1, FREE))).isPresent();
        }
    }

    /** Hundreds of updates can take longer than the backend's timeout, so this does not use its collection. */
    private void setAge(Duration age) {
        documents(client)
                .withWriteConcern(WriteConcern.MAJORITY)
                .updateMany(
                        new Document(),
                        Updates.set("written", Date.from(Instant.now().minus(age))));
    }

    @ParameterizedTest(name = "expected version {0}")
    @ValueSource(longs = {0, 1})
    void secondWriterOfAVersionIsRefused(long expected) {
        if (expected != 0) {
            insert("a");
        }
        assertThat(two.write(new Write("a", expected, 2, "first"))).isPresent();

        assertThat(one.write(new Write("a", expected, 3, "second"))).isEmpty();

        assertThat(two.read("a").queue()).isEqualTo("first");
    }

    @ParameterizedTest(name = "another writer has changed {0}")
    @ValueSource(strings = {"none", "a", "b", "c", "ac", "abc"})
    void batchWritesAndReportsOnlyUnchangedDocuments(String changed) {
        insert("a", "b", "c");
        List<Write> batch =
                List.of(new Write("a", 1, 11, "own"), new Write("b", 1, 12, "own"), new Write("c", 1, 13, "own"));
        for (Write write : batch) {
            if (changed.contains(write.name())) {
                two.write(new Write(write.name(), 1, 2, "foreign"));
            }
        }

        List<WriteResult> times = one.writeBatch(batch);

        assertThat(times).hasSameSizeAs(batch);
        for (int i = 0; i < batch.size(); i++) {
            Stored lock = two.read(batch.get(i).name());
            boolean refused = changed.contains(batch.get(i).name());
            assertThat(lock.queue()).isEqualTo(refused ? "foreign" : "own");
            assertThat(times.get(i))
                    .isEqualTo(refused ? WriteResult.of(Status.REFUSED) : WriteResult.written(lock.written()));
        }
    }

    @Test
    void batchDoesNotReportTheTimeOfAWriteThatReplacedItsOwn() {
        insert("a", "b");
        beforeNextReply.set(() -> two.write(new Write("a", 11, 2, "foreign")));

        List<WriteResult> times = one.writeBatch(List.of(new Write("a", 1, 11, "own"), new Write("b", 1, 12, "own")));

        assertThat(times)
                .containsExactly(
                        WriteResult.of(Status.REPLACED),
                        WriteResult.written(two.read("b").written()));
    }

    @Test
    void batchCannotTellAReplacedWriteFromARefusedOne() {
        insert("a", "b", "c");
        two.write(new Write("b", 1, 3, "foreign"));
        beforeNextReply.set(() -> two.write(new Write("a", 11, 2, "foreign")));

        assertThat(one.writeBatch(List.of(
                        new Write("a", 1, 11, "own"), new Write("b", 1, 12, "own"), new Write("c", 1, 13, "own"))))
                .extracting(WriteResult::status)
                .containsExactly(Status.UNKNOWN, Status.UNKNOWN, Status.WRITTEN);
    }

    @Test
    void batchInsertsOnlyDocumentsThatAreAbsent() {
        insert("b", "c");

        assertThat(one.writeBatch(List.of(
                        new Write("a", 0, 11, "own"), new Write("b", 0, 12, "own"), new Write("c", 1, 13, "own"))))
                .extracting(WriteResult::status)
                .containsExactly(Status.WRITTEN, Status.REFUSED, Status.WRITTEN);

        assertThat(two.readBatch(List.of("c", "absent", "b", "a")))
                .extracting(Stored::version)
                .containsExactly(13L, 0L, 1L, 11L);
    }

    @ParameterizedTest(name = "the document is {0}")
    @ValueSource(strings = {"created", "updated", "recreated"})
    void laterHolderWinsARaceForTheNote(String state) {
        try (MongoLockBackend earlier = backend(observed);
                MongoLockBackend later = backend(client)) {
            if (!state.equals("created")) {
                earlier.leaveNote("a", 1, "").join();
            }
            beforeNextReply.set(() -> {
                if (state.equals("recreated")) {
                    deleteLocks();
                }
                later.leaveNote("a", 3, "later").join();
            });

            assertThat(earlier.leaveNote("a", 2, "earlier").join()).isFalse();

            assertThat(later.note("a", 0).join().map(LockInfo.Note::text)).contains("later");
        }
    }

    private static MongoLockBackend backend(MongoClient client) {
        return new MongoLockBackend(client, "test", "test", "distributed_lock");
    }

    @Test
    void updateDoesNotRestoreADeletedDocument() {
        assertThat(one.write(new Write("a", 1, 2, "own"))).isEmpty();
        assertThat(one.writeBatch(List.of(new Write("a", 1, 3, "own"))))
                .containsExactly(WriteResult.of(Status.REFUSED));

        assertThat(two.read("a").version()).isZero();
    }

    @Test
    void writeConcernErrorFailsTheWrite() {
        insert("a", "b");
        Document error = new Document("code", 100).append("errmsg", "Not enough data-bearing nodes");
        failCommands("alwaysOn", new Document("writeConcernError", error));
        try {
            assertThatThrownBy(() -> one.write(new Write("new", 0, 2, "own"))).isInstanceOf(MongoException.class);
            assertThatThrownBy(() -> one.write(new Write("a", 1, 3, "own"))).isInstanceOf(MongoException.class);
            assertThatThrownBy(() -> one.writeBatch(List.of(new Write("b", 1, 4, "own"))))
                    .isInstanceOf(MongoException.class);
        } finally {
            failCommands("off", new Document());
        }
    }

    private void failCommands(String mode, Document how) {
        client.getDatabase("admin")
                .runCommand(new Document("configureFailPoint", "failCommand")
                        .append("mode", mode)
                        .append("data", how.append("failCommands", List.of("findAndModify", "update"))));
    }

    @Test
    void everyCommandUsesThePrimaryAndTheMajority() {
        one.write(new Write("a", 0, 1, FREE));
        one.writeBatch(List.of(new Write("a", 1, 2, FREE)));
        one.read("a");
        setAge(HOUR.multipliedBy(2));
        one.deleteFree(HOUR);

        assertThat(commands)
                .extracting(BsonDocument::getFirstKey)
                .containsExactly("findAndModify", "update", "find", "find", "find", "delete");
        assertThat(commands).allSatisfy(LockCollectionTests::assertMajority);
        assertThat(one.documents().getReadPreference()).isEqualTo(ReadPreference.primary());
    }

    private static void assertMajority(BsonDocument command) {
        assertThat(command.get("$readPreference")).isNull();
        if (command.getFirstKey().equals("find")) {
            assertThat(command.get("readConcern")).isEqualTo(BsonDocument.parse("{level: 'majority'}"));
        } else {
            assertThat(command.get("writeConcern")).isEqualTo(BsonDocument.parse("{w: 'majority', j: true}"));
        }
    }

    @Test
    void cleanupSparesADocumentThatIsWrittenAfterItWasFoundFree() {
        insert("a", "b");
        setAge(HOUR.multipliedBy(2));
        beforeNextReply.set(() -> two.write(new Write("a", 1, 2, "taken")));

        one.deleteFree(HOUR);

        assertThat(two.read("a").queue()).isEqualTo("taken");
        assertThat(two.read("b").version()).isZero();
    }

    @ParameterizedTest(name = "after another cleanup has deleted them: {0}")
    @ValueSource(booleans = {false, true})
    void cleanupSparesALockAndANoteThatAreUsedAfterTheyWereFoundFree(boolean deleted) {
        HolderInfo info = new HolderInfo("application", "instance", "thread");
        try (MongoLockBackend backend = backend(client)) {
            insert("a", "unused");
            backend.note("a", 1).join();
            setAge(HOUR.multipliedBy(2));
            beforeNextReply.set(() -> {
                if (deleted) {
                    two.deleteFree(HOUR);
                }
                backend.acquire(LockClaim.exclusive("a", "one", HOUR, info)).join();
                backend.leaveNote("a", 2, "new").join();
            });

            one.deleteFree(HOUR);

            assertThat(two.read("a").isFree()).isFalse();
            assertThat(backend.note("a", 0).join().map(LockInfo.Note::text)).contains("new");
            assertThat(two.read("unused").version()).isZero();
        }
    }

    @Test
    void cleanupDeletesOnlyDocumentsThatAreOldAndFree() {
        Duration day = Duration.ofDays(1);
        HolderInfo info = new HolderInfo("application", "instance", "thread");
        try (MongoLockBackend backend = backend(client)) {
            backend.acquire(LockClaim.exclusive("held", "one", day, info)).join();
            LockClaim kept = LockClaim.exclusive("kept", "two", day, info);
            backend.acquire(kept).join();
            backend.release(kept, day).join();
            backend.leaveNote("a", 1, "note").join();
            backend.note("only read", 1).join();
        }
        two.write(new Write("unreadable", 0, 1, "a later format"));
        insert("old");
        setAge(HOUR.multipliedBy(2));
        insert("recent");

        one.deleteFree(HOUR);

        assertThat(documents(client).distinct("_id.lock", String.class))
                .containsExactlyInAnyOrder("held", "kept", "a\nnote", "unreadable", "recent");
    }

    @Test
    void cleanupNeedsOneReadAndAtMostOneDeleteForEachBatch() {
        insertMany("old", LockCollection.CLEANUP_BATCH + 1);
        setAge(HOUR.multipliedBy(2));
        insertMany("fresh", LockCollection.CLEANUP_BATCH);

        one.deleteFree(HOUR);

        assertThat(commands)
                .extracting(BsonDocument::getFirstKey)
                .containsExactly("find", "find", "delete", "find", "delete");
        assertThat(documents(client).countDocuments()).isEqualTo(LockCollection.CLEANUP_BATCH);
    }

    private void insertMany(String name, int count) {
        documents(client)
                .insertMany(LongStream.rangeClosed(1, count)
                        .mapToObj(i -> new Document("_id", new Document("namespace", "test").append("lock", name + i))
                                .append("version", i)
                                .append("queue", FREE)
                                .append("written", Date.from(Instant.now())))
                        .toList());
    }

    @Test
    void commandsUseTheCurrentTimeOfTheServerInMicroseconds() {
        insert("a", "b");
        setAge(HOUR);
        Stored old = one.read("a");
        assertThat(old.now() - old.written()).isGreaterThanOrEqualTo(HOUR.toNanos() / 1_000);

        long updated = one.write(new Write("a", 1, 2, FREE)).orElseThrow();
        long renewed =
                one.writeBatch(List.of(new Write("b", 1, 3, FREE))).get(0).time();

        assertThat(List.of(old.now(), updated, renewed, one.read("a").now(), System.currentTimeMillis() * 1_000))
                .isSorted();
        assertThat(commands.toString()).as("no time comes from the client").doesNotContain("$date");
    }

    /** Until then, waiting claims must poll often: the stream misses a grant that precedes its start. */
    @Test
    void changeStreamIsReportedAsOpenOnlyOnceItHasStarted() throws Exception {
        insert("a");
        LockChangeStream changeStream = new LockChangeStream(one.documents(), "instance", _ -> {});
        CompletableFuture<Boolean> beforeTheReply = new CompletableFuture<>();
        beforeNextReply.set(() -> beforeTheReply.complete(changeStream.ensureOpen()));
        try {
            await().atMost(Duration.ofMinutes(1)).until(changeStream::ensureOpen);

            assertThat(beforeTheReply.get(1, TimeUnit.MINUTES)).isFalse();
        } finally {
            changeStream.close();
        }
    }

    @Test
    void changeStreamEndsWhenTheCollectionIsDropped() {
        insert("a");
        LockChangeStream changeStream = new LockChangeStream(two.documents(), "instance", _ -> {});
        try {
            await().atMost(Duration.ofMinutes(1)).until(changeStream::ensureOpen);

            documents(client).drop();

            await().atMost(Duration.ofMinutes(1)).until(() -> !changeStream.ensureOpen());
        } finally {
            changeStream.close();
        }
    }
}
