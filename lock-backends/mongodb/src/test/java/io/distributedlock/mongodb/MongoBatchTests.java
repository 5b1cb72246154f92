package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.distributedlock.HolderInfo;
import io.distributedlock.internal.BatchScope;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.spi.queue.WriteResult;
import io.distributedlock.testserver.BatchComparison;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("Locks that share a bulk write")
class MongoBatchTests {

    private static final int LOCKS = 64;

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);

    private final String collection = "locks" + UUID.randomUUID();
    private final MongoClient client = MongoClients.create(mongoDb.url());
    private final MongoDatabase database = client.getDatabase("test");
    private final MongoLockBackend one = new MongoLockBackend(client, "test", "test", collection);
    private final MongoLockBackend two = new MongoLockBackend(client, "test", "test", collection);
    private final List<LockClaim> claims = claims();

    @AfterEach
    void disconnect() {
        one.close();
        two.close();
        client.close();
    }

    @Test
    void batchesEqualSingleWrites() throws Exception {
        try (MongoLockBackend single = new MongoLockBackend(client, "single", "test", collection)) {
            new BatchComparison(recordsOf(one), recordsOf(single)).run();
        }
    }

    private static BatchComparison.Records recordsOf(MongoLockBackend backend) {
        return new BatchComparison.Records() {
            @Override
            public Stored read(String name) {
                return backend.read(name);
            }

            @Override
            public OptionalLong write(Write write) {
                return backend.write(write);
            }

            @Override
            public List<Stored> readBatch(List<String> names) {
                return backend.readBatch(names);
            }

            @Override
            public List<WriteResult> writeBatch(List<Write> writes) {
                return backend.writeBatch(writes);
            }
        };
    }

    @Test
    void notesDoNotOccupyTheThreadsOfClaims() throws Exception {
        CompletableFuture<String> thread = new CompletableFuture<>();

        one.executorForNoteOf("0")
                .execute(() -> thread.complete(Thread.currentThread().getName()));

        assertThat(thread.get(30, TimeUnit.SECONDS)).startsWith("lock-mongodb-note");
    }

    private static List<LockClaim> claims() {
        return IntStream.range(0, LOCKS)
                .mapToObj(i -> LockClaim.exclusive(
                                "" + i,
                                UUID.randomUUID().toString(),
                                Duration.ofMinutes(5),
                                new HolderInfo("a", "i", "t"))
                        .withWaitTime(Duration.ZERO))
                .toList();
    }

    private static <T> List<CompletableFuture<T>> together(
            List<LockClaim> claims, Function<LockClaim, CompletableFuture<T>> request) {
        List<CompletableFuture<T>> replies = new ArrayList<>();
        BatchScope.send(() -> claims.forEach(claim -> replies.add(request.apply(claim))));
        return replies;
    }

    private static <T> List<T> resultsOf(List<CompletableFuture<T>> replies) throws Exception {
        List<T> results = new ArrayList<>();
        for (CompletableFuture<T> reply : replies) {
            results.add(reply.get(30, TimeUnit.SECONDS));
        }
        return results;
    }

    private List<LockGrant> acquireAll() throws Exception {
        return resultsOf(together(claims, one::acquire)).stream()
                .map(Optional::orElseThrow)
                .toList();
    }

    private List<CompletableFuture<Boolean>> releaseAll() {
        return together(claims, claim -> one.release(claim, Duration.ZERO));
    }

    @Test
    void twoInstancesThatClaimTheSameLocksGetEachOnce() throws Exception {
        var first = together(claims, one::acquire);
        var second = together(claims(), two::acquire);

        assertThat(resultsOf(first))
                .zipSatisfy(
                        resultsOf(second), (a, b) -> assertThat(a.isPresent()).isNotEqualTo(b.isPresent()));
    }

    @Test
    void eachReleaseHasItsOwnOutcome() throws Exception {
        acquireAll();
        two.forceRelease("0").join();

        List<Boolean> released = resultsOf(releaseAll());

        assertThat(released.get(0)).isFalse();
        assertThat(released.subList(1, LOCKS)).containsOnly(true);
    }

    @Test
    void documentThatTheServerRejectsFailsOnlyItsLock() throws Exception {
        List<LockGrant> held = acquireAll();
        database.runCommand(new Document("collMod", collection)
                .append("validator", new Document("_id.lock", new Document("$ne", "0"))));

        List<Renewal> renewals = one.renew(held).join();
        var releases = releaseAll();

        assertThat(renewals.get(0)).isInstanceOf(Renewal.Unknown.class);
        assertThat(resultsOf(releases.subList(1, LOCKS))).containsOnly(true);
        assertThatThrownBy(releases.get(0)::join).hasMessageContaining("validation");
    }

    @Test
    void unconfirmedBatchReportsNoLostLease() throws Exception {
        acquireAll();
        client.getDatabase("admin")
                .runCommand(new Document("configureFailPoint", "failCommand")
                        .append("mode", new Document("times", 1))
                        .append(
                                "data",
                                new Document("failCommands", List.of("update"))
                                        .append(
                                                "writeConcernError",
                                                new Document("code", 100)
                                                        .append("errmsg", "Not enough data-bearing nodes"))));

        var releases = releaseAll();

        assertThat(resultsOf(releases.stream()
                        .map(release -> release.exceptionally(_ -> true))
                        .toList()))
                .containsOnly(true);
        assertThat(releases).as("outcomes that are unknown").anyMatch(CompletableFuture::isCompletedExceptionally);
    }
}
