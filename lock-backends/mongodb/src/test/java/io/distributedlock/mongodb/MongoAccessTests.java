package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("A MongoDB that requires authentication")
class MongoAccessTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.standalone("--auth");

    /** The first user can be created without authentication. */
    @BeforeAll
    static void createUsers() {
        try (MongoClient client = MongoClients.create(mongoDb.url())) {
            create(client.getDatabase("admin"), "root", "root");
        }
        try (MongoClient client = client("root", "admin")) {
            create(client.getDatabase("shop"), "locks", "readWrite");
            create(client.getDatabase("shop"), "reader", "read");
        }
    }

    private static void create(MongoDatabase database, String user, String role) {
        database.runCommand(
                new Document("createUser", user).append("pwd", "secret").append("roles", List.of(role)));
    }

    private static MongoClient client(String user, String database) {
        return MongoClients.create(mongoDb.url().replace("//", "//" + user + ":secret@") + "/" + database);
    }

    private static void check(MongoLockBackend backend) throws Exception {
        backend.check().get(1, TimeUnit.MINUTES);
    }

    @Test
    @DisplayName("creates the collection for a user with the role readWrite")
    void userWithTheRole() throws Exception {
        try (MongoClient client = client("locks", "shop");
                MongoLockBackend backend = new MongoLockBackend(client, "access", "shop", "distributed_lock")) {
            check(backend);
            check(backend);
        }
    }

    @Test
    @DisplayName("refuses others, and the message names the role")
    void othersAreRefused() {
        try (MongoClient client = client("reader", "shop");
                MongoLockBackend backend = new MongoLockBackend(client, "access", "shop", "distributed_lock")) {
            assertThatThrownBy(() -> check(backend))
                    .satisfies(failure -> assertThat(backend.remedy(failure)).contains("readWrite"));
        }
    }
}
