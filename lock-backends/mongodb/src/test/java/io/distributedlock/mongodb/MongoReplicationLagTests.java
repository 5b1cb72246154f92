package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoException;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("topologies")
@DisplayName("While the secondary does not replicate")
class MongoReplicationLagTests {

    private static final Duration LONG = Duration.ofMinutes(1);

    /** A majority of two needs the secondary. */
    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(2);

    @Test
    @DisplayName("no write succeeds or is read, even if the client has the weakest settings")
    void noWriteCounts() throws Exception {
        try (MongoClient client = MongoClients.create(mongoDb.url() + "&w=1&readConcernLevel=local");
                MongoClient secondary = MongoClients.create(secondaryOf(client))) {
            MongoCollection<Document> documents = client.getDatabase("test").getCollection("distributed_lock");
            LockCollection locks = new LockCollection(documents, "lag");
            for (String name : List.of("a", "b", "c")) {
                Write insert = new Write(name, 0, 1, "replicated");
                await().atMost(LONG).ignoreExceptions().until(() -> {
                    locks.write(insert);
                    return locks.read(name).version() == 1;
                });
            }
            stopReplication(secondary, documents);

            List<CompletableFuture<?>> writes = Stream.<Supplier<?>>of(
                            () -> locks.write(new Write("new", 0, 2, "lagging")),
                            () -> locks.write(new Write("a", 1, 3, "lagging")),
                            () -> locks.writeBatch(
                                    List.of(new Write("b", 1, 4, "lagging"), new Write("c", 1, 5, "lagging"))))
                    .<CompletableFuture<?>>map(
                            write -> CompletableFuture.supplyAsync(write, task -> new Thread(task).start()))
                    .toList();

            for (CompletableFuture<?> write : writes) {
                assertThatThrownBy(() -> write.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(MongoException.class);
            }
            for (String name : List.of("new", "a", "b", "c")) {
                assertThat(locks.read(name).queue()).as(name).isNotEqualTo("lagging");
            }

            failPoint(secondary, "off");
            await().atMost(LONG)
                    .ignoreExceptions()
                    .until(() -> locks.write(new Write("a", locks.read("a").version(), 6, "recovered"))
                            .isPresent());
        }
    }

    private static String secondaryOf(MongoClient client) {
        String primary =
                client.getDatabase("admin").runCommand(new Document("hello", 1)).getString("primary");
        return mongoDb.addresses().stream()
                .filter(address -> !address.equals(primary))
                .map(address -> "mongodb://" + address + "/?directConnection=true")
                .findFirst()
                .orElseThrow();
    }

    /** A batch that is already in flight may still be replicated, so this returns only when a write has timed out. */
    private static void stopReplication(MongoClient secondary, MongoCollection<Document> documents) {
        failPoint(secondary, "alwaysOn");
        MongoCollection<Document> probe =
                documents.withWriteConcern(WriteConcern.MAJORITY.withWTimeout(1, TimeUnit.SECONDS));
        await("progress")
                .atMost(LONG)
                .untilAsserted(() -> assertThatThrownBy(() -> probe.insertOne(new Document()))
                        .isInstanceOf(MongoException.class));
    }

    private static void failPoint(MongoClient member, String mode) {
        member.getDatabase("admin")
                .runCommand(new Document("configureFailPoint", "stopReplProducer").append("mode", mode));
    }
}
