package io.distributedlock.recipes;

import static com.mongodb.client.model.Filters.and;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Filters.lte;
import static com.mongodb.client.model.Updates.inc;
import static com.mongodb.client.model.Updates.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.UpdateOptions;
import io.distributedlock.testserver.MongoDbServerExtension;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class MongoStockTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);

    private final MongoClient client = MongoClients.create(mongoDb.url());
    private final MongoCollection<Document> fences = client.getDatabase("shop").getCollection("fences");
    private final MongoCollection<Document> stock = client.getDatabase("shop").getCollection("stock");

    @AfterEach
    void disconnect() {
        client.close();
    }

    private void reserve(long token) {
        try (ClientSession session = client.startSession()) {
            session.withTransaction(() -> {
                fences.updateOne(
                        session,
                        and(eq("stock:42"), lte("token", token)),
                        set("token", token),
                        new UpdateOptions().upsert(true)); // first
                return stock.updateOne(session, eq("42"), inc("left", -1));
            });
        }
    }

    @Test
    void writesOfAnEarlierHolderAreRejected() {
        stock.insertOne(new Document("_id", "42").append("left", 7));
        reserve(33);
        reserve(33);
        reserve(34);

        assertThatThrownBy(() -> reserve(33)).hasMessageContaining("E11000");

        assertThat(stock.find().first()).containsEntry("left", 4);
    }
}
