package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class MongoDbServerExtensionTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);

    private static List<Document> notes(MongoClient client) {
        return client.getDatabase("test").getCollection("notes").find().into(new ArrayList<>());
    }

    @Test
    void startsAgainAtTheSameAddressWithItsData() {
        Document note = new Document("_id", "kept");
        try (MongoClient client = MongoClients.create(mongoDb.url())) {
            client.getDatabase("test").getCollection("notes").insertOne(note);

            mongoDb.kill(0);
            mongoDb.start(0);

            assertThat(notes(client)).containsExactly(note);
        }
    }

    @Test
    void hasNoAddressBeforeItRuns() {
        assertThatThrownBy(MongoDbServerExtension.any()::url).hasMessageContaining("beforeAll");
    }
}
