package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Duration;
import org.bson.Document;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("After a crash of MongoDB")
class MongoRestartTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(1);

    @Test
    @DisplayName("a lock is still held, and others are granted")
    void locksSurvive() {
        try (MongoClient client = MongoClients.create(mongoDb.url());
                MongoLockBackend backend = new MongoLockBackend(client, "restart", "test", "distributed_lock");
                LockEngine locks = LockEngine.builder(backend)
                        .leaseTime(Duration.ofMinutes(1))
                        .waitTime(Duration.ofSeconds(30))
                        .build()) {
            Lease held = locks.acquire(LockRequest.of("held"));

            mongoDb.kill(0);
            mongoDb.start(0);

            locks.acquire(LockRequest.of("other")).close();
            assertThat(held.isHeld()).isTrue();
            assertThat(locks.inspect("held").holders()).hasSize(1);
            held.close();
            assertThat(locks.inspect("held").holders()).isEmpty();
        }
    }

    @Test
    @DisplayName("no job fails that starts once it accepts writes again")
    void noJobFails() {
        LockRequest job = LockRequest.of("job").waitTime(Duration.ZERO);
        try (MongoClient client = MongoClients.create(mongoDb.url());
                MongoLockBackend backend = new MongoLockBackend(client, "restart", "test", "distributed_lock");
                LockEngine locks = LockEngine.builder(backend).build()) {
            locks.acquire(job).close();

            mongoDb.kill(0);
            mongoDb.start(0);
            try (MongoClient other = MongoClients.create(mongoDb.url())) {
                other.getDatabase("test").getCollection("others").insertOne(new Document());
            }

            for (int second = 0; second <= 10; second++) {
                assertThat(locks.acquire(job).release()).isEqualTo(ReleaseOutcome.RELEASED);
                await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
            }
        }
    }
}
