package io.distributedlock.mongodb;

import static org.awaitility.Awaitility.await;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.testserver.MongoDbServerExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import java.time.Duration;
import java.util.Collection;
import java.util.UUID;
import org.bson.Document;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

class MongoStormTests {

    abstract static class Contract implements StormTests {

        /** @param arguments URL of the servers, namespace */
        public static void main(String[] arguments) throws Exception {
            StormProcess.run(new MongoLockBackend(
                    MongoClients.create(arguments[0]), arguments[1], MongoFixture.DATABASE, MongoFixture.COLLECTION));
        }

        static Store at(String url) {
            String namespace = "storm-" + UUID.randomUUID();
            return Store.of(() -> leftovers(url, namespace), url, namespace);
        }

        private static Collection<String> leftovers(String url, String namespace) {
            try (MongoClient client = MongoClients.create(url)) {
                return MongoFixture.leftovers(client, namespace);
            }
        }
    }

    /** A direct connection, which allows network faults. */
    @Nested
    @Tag("stores")
    class OnOneServer extends Contract {

        @RegisterExtension
        static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);

        @Override
        public Store store() {
            return at("mongodb://" + mongoDb.addresses().get(0) + "/?directConnection=true");
        }
    }

    /** Writes wait for a majority, so nothing is lost with the primary. */
    @Nested
    @Tag("topologies")
    class OnReplicaSet extends Contract {

        @RegisterExtension
        static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(3);

        @Override
        public Store store() {
            return at(mongoDb.url()).withoutProxies().withFault("crash of the primary", () -> {
                int primary = awaitPrimary();
                mongoDb.kill(primary);
                mongoDb.start(primary);
                awaitPrimary();
            });
        }

        private int awaitPrimary() {
            try (MongoClient client = MongoClients.create(mongoDb.url())) {
                return await().atMost(Duration.ofMinutes(2))
                        .ignoreExceptionsInstanceOf(MongoException.class)
                        .until(() -> mongoDb.addresses().indexOf(primaryOf(client)), member -> member >= 0);
            }
        }

        private static String primaryOf(MongoClient client) {
            return client.getDatabase("admin")
                    .runCommand(new Document("hello", 1))
                    .getString("me");
        }
    }
}
