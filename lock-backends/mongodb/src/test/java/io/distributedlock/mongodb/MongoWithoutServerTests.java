package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletionException;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Settings and messages that need no server. The client points at a socket that never replies. */
class MongoWithoutServerTests {

    private ServerSocket socket;
    private MongoClient client;
    private MongoLockBackend backend;

    @BeforeEach
    void open() throws IOException {
        socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        client = MongoClients.create(
                "mongodb://user:secret@127.0.0.1:%d/?w=1&journal=false&readPreference=secondary&readConcernLevel=local"
                        .formatted(socket.getLocalPort()));
        backend = new MongoLockBackend(client, "shop", "orders", "locks");
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        backend.close();
        client.close();
    }

    @Test
    void weakSettingsOfTheClientDoNotApplyToLocks() {
        MongoCollection<Document> locks =
                new LockCollection(client.getDatabase("orders").getCollection("locks"), "shop").documents();

        assertThat(locks.getReadPreference()).isEqualTo(ReadPreference.primary());
        assertThat(locks.getReadConcern()).isEqualTo(ReadConcern.MAJORITY);
        assertThat(locks.getWriteConcern()).isEqualTo(WriteConcern.MAJORITY.withJournal(true));
    }

    @Test
    void theDescriptionNamesCollectionAndServerWithoutCredentials() {
        assertThat(backend.description())
                .isEqualTo("collection orders.locks in MongoDB at 127.0.0.1:" + socket.getLocalPort());
    }

    @Test
    void theDescriptionPutsAnIpv6AddressInBrackets() {
        try (MongoClient overIpv6 = MongoClients.create("mongodb://[::1]:1");
                MongoLockBackend locks = new MongoLockBackend(overIpv6, "shop", "orders", "locks")) {
            assertThat(locks.description()).endsWith(" at [::1]:1");
        }
    }

    @Test
    void aMissingPrivilegeHasARemedy() {
        assertThat(backend.remedy(new CompletionException(new MongoException(13, "Unauthorized"))))
                .contains("readWrite");
    }

    @Test
    void otherErrorsHaveNoRemedy() {
        assertThat(backend.remedy(new MongoException(11_000, "DuplicateKey"))).isEmpty();
    }
}
