package io.distributedlock.mongodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.support.LockTrial;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bson.BsonType;
import org.bson.Document;
import org.bson.codecs.BsonTypeClassMap;
import org.bson.codecs.DocumentCodecProvider;
import org.bson.codecs.configuration.CodecRegistries;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("stores")
@DisplayName("A single MongoDB")
class MongoLockBackendTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.standalone();

    private final MongoClient client = MongoClients.create(mongoDb.url());
    private final MongoCollection<Document> documents =
            client.getDatabase("test").getCollection("distributed_lock");
    private final MongoLockBackend shop = backend("shop");
    private final MongoLockBackend store = backend("store");

    private MongoLockBackend backend(String namespace) {
        return new MongoLockBackend(client, namespace, "test", "distributed_lock");
    }

    @BeforeEach
    void deleteLocks() {
        documents.drop();
    }

    @AfterEach
    void disconnect() {
        shop.close();
        store.close();
        client.close();
    }

    @Test
    @DisplayName("hands locks off, and health advises a replica set")
    void locksPass() throws Exception {
        try (MongoLockBackend other = backend("shop");
                LockEngine one = LockEngine.builder(shop).build();
                LockEngine two = LockEngine.builder(other).build()) {
            Lease held = one.acquire(LockRequest.of("order:7"));
            CompletableFuture<Lease> waiting =
                    CompletableFuture.supplyAsync(() -> two.acquire(LockRequest.of("order:7")));
            held.close();
            waiting.get(1, TimeUnit.MINUTES).close();
            assertThat(shop.check().get(1, TimeUnit.MINUTES).findings())
                    .singleElement()
                    .asString()
                    .contains("replica set");
        }
    }

    @Test
    @DisplayName("ignores the codecs of the application")
    void codecsDoNotMatter() throws Exception {
        BsonTypeClassMap types = new BsonTypeClassMap(Map.of(BsonType.DATE_TIME, Instant.class));
        MongoClientSettings settings = MongoClientSettings.builder()
                .applyConnectionString(new ConnectionString(mongoDb.url()))
                .codecRegistry(CodecRegistries.fromProviders(
                        new DocumentCodecProvider(types), MongoClientSettings.getDefaultCodecRegistry()))
                .build();
        try (MongoClient withCodecs = MongoClients.create(settings);
                MongoLockBackend backend = new MongoLockBackend(withCodecs, "shop", "test", "distributed_lock")) {
            assertThat(backend.check().get(1, TimeUnit.MINUTES).findings()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "$set", "a.b", "錠", "замок", "قفل", "🔒", "ß"})
    @DisplayName("keeps locks of all names apart, in two namespaces")
    void namesAreKeptApart(String character) {
        String longest = character.repeat(512 / character.getBytes(UTF_8).length);
        try (LockEngine one = LockEngine.builder(shop).build();
                LockEngine two = LockEngine.builder(store).build();
                Lease first = one.acquire(LockRequest.of(longest));
                Lease second = two.acquire(LockRequest.of(longest))) {
            assertThat(first.isHeld() && second.isHeld()).isTrue();
            assertThat(one.inspect(longest).holders()).hasSize(1);
            assertThat(documents.countDocuments(new Document("_id.lock", longest)))
                    .isEqualTo(2);
        }
    }

    @Test
    @DisplayName("deletes the documents of locks that were unused for an hour")
    void unusedLocksAreDeleted() {
        try (LockEngine locks = LockEngine.builder(shop).build()) {
            locks.acquire(LockRequest.of("old")).close();
            shop.leaveNote("old", 1, "kept").join();
            documents.updateMany(
                    new Document(),
                    Updates.set("written", Date.from(Instant.now().minusSeconds(3_700))));
            locks.acquire(LockRequest.of("new")).close();

            shop.deleteUnused();

            // The engine's startup check takes a lock in the background.
            assertThat(documents.distinct("_id.lock", Filters.ne("_id.lock", LockTrial.SHARED_NAME), String.class))
                    .containsExactlyInAnyOrder("old\nnote", "new");
        }
    }
}
