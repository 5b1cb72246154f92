package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.event.CommandListener;
import com.mongodb.event.CommandStartedEvent;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Locks behind the router of a sharded cluster. */
@Tag("topologies")
class MongoRouterTests {

    private static final Duration LONG = Duration.ofMinutes(1);

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.sharded();

    private final List<String> commands = new CopyOnWriteArrayList<>();
    private final MongoClient client = MongoClients.create(MongoClientSettings.builder()
            .applyConnectionString(new ConnectionString(mongoDb.url()))
            .addCommandListener(new CommandListener() {
                @Override
                public void commandStarted(CommandStartedEvent event) {
                    commands.add(event.getCommandName());
                }
            })
            .build());

    @AfterEach
    void disconnect() {
        client.close();
    }

    private MongoLockBackend backend() {
        return new MongoLockBackend(client, "router", "test", "distributed_lock", Duration.ofSeconds(15));
    }

    private LockEngine locks() {
        return LockEngine.builder(backend()).leaseTime(LONG).waitTime(LONG).build();
    }

    @Test
    void waitingCallPollsAndOpensNoChangeStream() throws Exception {
        try (LockEngine one = locks();
                LockEngine two = locks()) {
            LockRequest request = LockRequest.of("order:7");
            Lease held = one.acquire(request);
            CompletableFuture<Lease> waiting = CompletableFuture.supplyAsync(() -> two.acquire(request));
            int before = Collections.frequency(commands, "find");
            await().atMost(LONG).until(() -> Collections.frequency(commands, "find") > before + 10);

            held.close();

            waiting.get(1, TimeUnit.MINUTES).close();
            assertThat(commands).doesNotContain("aggregate");
        }
    }

    @Test
    void healthNamesTheLeaseTime() {
        try (MongoLockBackend backend = backend()) {
            List<String> findings = await().atMost(LONG)
                    .ignoreExceptions()
                    .until(() -> backend.check().get().findings(), _ -> true);

            assertThat(findings).singleElement().asString().contains("lock.lease-time=45s");
        }
    }
}
