package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockInfo;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testkit.internal.HistoryChecker;
import io.distributedlock.testkit.internal.HistoryChecker.Hold;
import io.distributedlock.testserver.ContendedLock;
import io.distributedlock.testserver.MongoDbServerExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("topologies")
@DisplayName("Locks in a replica set of three")
class MongoReplicaSetTests {

    private static final Duration LONG = Duration.ofMinutes(1);

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.replicaSet(3);

    private final MongoClient client = MongoClients.create(mongoDb.url());
    private final LockEngine one = locks();
    private final LockEngine two = locks();

    private LockEngine locks() {
        return LockEngine.builder(backend(client))
                .leaseTime(LONG)
                .waitTime(LONG)
                .build();
    }

    private static MongoLockBackend backend(MongoClient client) {
        return new MongoLockBackend(client, "replica-set", "test", "distributed_lock");
    }

    @AfterEach
    void disconnect() {
        one.close();
        two.close();
        client.close();
    }

    private Document admin(Document command) {
        return client.getDatabase("admin").runCommand(command);
    }

    private String primary() {
        return admin(new Document("hello", 1)).getString("primary");
    }

    @Test
    @DisplayName("are kept and handed over when the primary is killed")
    void primaryIsKilled() throws Exception {
        LockRequest request = LockRequest.of("survives");
        Lease held = one.acquire(request);
        CompletableFuture<Lease> waiting = CompletableFuture.supplyAsync(() -> two.acquire(request));
        await().until(() -> one.inspect(request.name()).waiters().size() == 1);

        int primary = mongoDb.addresses().indexOf(primary());
        mongoDb.kill(primary);

        two.acquire(LockRequest.of("new")).close();
        assertThat(held.isHeld()).isTrue();
        assertStoreNames(held);
        assertThat(waiting).isNotDone();
        held.close();
        try (Lease next = waiting.get(1, TimeUnit.MINUTES)) {
            assertThat(next.fencingToken()).isGreaterThan(held.fencingToken());
        }
        mongoDb.start(primary);
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    @DisplayName("outlast MongoDB's default election timeout with the lease time that health names")
    void defaultElectionTimeout() throws Exception {
        try (Lease held = one.acquire(LockRequest.of("outlasts").leaseTime(Duration.ofSeconds(45)));
                MongoLockBackend defaults =
                        new MongoLockBackend(client, "defaults", "test", "distributed_lock", Duration.ofSeconds(15))) {
            elections(10_000, 2_000);
            assertThat(defaults.check().get(1, TimeUnit.MINUTES).findings())
                    .singleElement()
                    .asString()
                    .endsWith("Set lock.lease-time=45s");
            // The next renewal is due when 35.5 s are left, so it falls into the election.
            Duration beforeRenewal = Duration.ofMillis(38_500);
            await().atMost(LONG).until(() -> held.remaining().compareTo(beforeRenewal) < 0);
            int primary = mongoDb.addresses().indexOf(primary());

            mongoDb.kill(primary);

            try {
                await().atMost(LONG)
                        .until(() -> !held.isHeld() || held.remaining().compareTo(beforeRenewal) > 0);
                assertThat(held.isHeld()).isTrue();
                assertStoreNames(held);
            } finally {
                mongoDb.start(primary);
            }
        } finally {
            elections(2_000, 500);
        }
    }

    private void elections(int timeoutMillis, int heartbeatMillis) {
        await("progress").atMost(LONG).ignoreExceptions().untilAsserted(() -> {
            Document config = admin(new Document("replSetGetConfig", 1)).get("config", Document.class);
            config.append("version", config.getInteger("version") + 1)
                    .get("settings", Document.class)
                    .append("electionTimeoutMillis", timeoutMillis)
                    .append("heartbeatIntervalMillis", heartbeatMillis);
            admin(new Document("replSetReconfig", config));
        });
    }

    @Test
    @DisplayName("notify only the instances that hold them or are next")
    void notificationsAreFiltered() {
        MongoCollection<Document> locks = client.getDatabase("test").getCollection("notifications");
        String holder = "\nh x 1 ? +2000 15000 0 %s a&b&c";
        String waiter = "\nw x 1 - +10000 15000 0 %s a&b&c";
        String farBack = "1" + (holder + waiter + waiter).formatted("other", "other", "mine");
        String next = "2" + (holder + holder + waiter).formatted("other", "other", "mine");
        String holding = "3" + (holder + waiter).formatted("mine", "other");
        Queue<String> received = new ConcurrentLinkedQueue<>();
        locks.insertOne(new Document());
        LockChangeStream changeStream = new LockChangeStream(locks, "mine", received::add);
        try {
            await().atMost(LONG).until(() -> {
                if (changeStream.ensureOpen()) {
                    Stream.of(farBack, next, holding).forEach(text -> locks.insertOne(new Document("queue", text)));
                }
                return received.containsAll(List.of(next, holding));
            });
        } finally {
            changeStream.close();
        }

        assertThat(received).doesNotContain(farBack);
    }

    private void assertStoreNames(Lease holder) {
        LockInfo info = await().atMost(LONG).ignoreExceptions().until(() -> two.inspect(holder.name()), _ -> true);
        assertThat(info.holders()).extracting(LockInfo.Holder::holder).containsExactly(holder.holder());
    }

    /** Each grant comes from the store: instances take turns. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS) // for -Dcontract.grants=100000
    @DisplayName("have tokens that grow before and after the primary is killed")
    void tokensGrow() {
        int grants = Integer.getInteger("contract.grants", 200);
        int primary = mongoDb.addresses().indexOf(primary());
        long last = 0;
        for (int i = 0; i < grants; i++) {
            try (Lease lease = (i / 10 % 2 == 0 ? one : two).acquire(LockRequest.of("tokens"))) {
                assertThat(lease.fencingToken()).isGreaterThan(last);
                last = lease.fencingToken();
                if (i == grants / 2) {
                    mongoDb.kill(primary);
                }
            }
        }
        mongoDb.start(primary);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES) // longer than the limits below, so that the history is verified
    @DisplayName("have one holder at a time while primaries step down between write and reply")
    void primariesStepDown() {
        HistoryChecker history = new HistoryChecker();
        AtomicBoolean done = new AtomicBoolean();
        List<CompletableFuture<Void>> workers = Stream.of(one, one, two, two)
                .map(locks -> CompletableFuture.runAsync(
                        () -> {
                            while (!done.get()) {
                                try (Lease lease = locks.acquire(LockRequest.of("contended"))) {
                                    hold(lease, history, () -> LockSupport.parkNanos(5_000_000));
                                } catch (LockException _) {
                                    Thread.onSpinWait();
                                }
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();

        try {
            for (int i = 0; i < 5; i++) {
                int before = history.size();
                await().atMost(LONG).until(() -> history.size() > before + 20);
                if (i % 2 == 0) {
                    stepDown();
                    continue;
                }
                try (Lease lease = one.acquire(LockRequest.of("contended"))) {
                    hold(lease, history, () -> {
                        stepDown();
                        two.acquire(LockRequest.of("new primary")).close();
                        assertStoreNames(lease);
                    });
                }
            }
        } finally {
            done.set(true);
            history.verify(); // a violation takes precedence over a timeout
        }

        workers.forEach(CompletableFuture::join);

        history.verify();
    }

    /** Records the hold up to the end of the work, or up to the lease's deadline if that is earlier. */
    private static void hold(Lease lease, HistoryChecker history, Runnable work) {
        long from = System.nanoTime();
        long remaining = lease.remaining().toNanos();
        work.run();
        long length = Math.min(System.nanoTime() - from, remaining);
        history.record(new Hold(lease.name(), lease.fencingToken(), from, from + length));
    }

    @Test
    @DisplayName("are passed on again after their primary has become a secondary")
    void contendedLockSurvivesAShortReadOnlyPhase() throws Exception {
        try (ContendedLock lock = new ContendedLock(() -> backend(client))) {
            lock.surviveReadOnlyPhase(this::stepDown, () -> {});
        }
    }

    private void stepDown() {
        try {
            admin(new Document("replSetStepDown", 2).append("force", true));
        } catch (MongoException _) {
            // A primary may close its connections when it steps down.
        }
    }

    @Test
    @DisplayName("have a finding in health if writes are confirmed before they are on disk")
    void weakWriteConcernIsReported() throws Exception {
        try (MongoLockBackend backend = backend(client)) {
            assertThat(backend.check().get(1, TimeUnit.MINUTES).findings()).isEmpty();

            confirmOnDisk(false);

            assertThat(backend.check().get(1, TimeUnit.MINUTES).findings())
                    .singleElement()
                    .asString()
                    .contains("writeConcernMajorityJournalDefault to true");
        } finally {
            confirmOnDisk(true);
        }
    }

    private void confirmOnDisk(boolean onDisk) {
        Document config = admin(new Document("replSetGetConfig", 1)).get("config", Document.class);
        config.append("version", config.getInteger("version") + 1).append("writeConcernMajorityJournalDefault", onDisk);
        admin(new Document("replSetReconfig", config));
    }

    @Test
    @DisplayName("are not granted by a secondary, whose message names the fix")
    void secondaryIsRefused() {
        String secondary = mongoDb.addresses().stream()
                .filter(address -> !address.equals(primary()))
                .findFirst()
                .orElseThrow();
        try (MongoClient direct = MongoClients.create("mongodb://" + secondary + "/?directConnection=true");
                MongoLockBackend backend = backend(direct)) {
            assertThatThrownBy(() -> backend.check().get(1, TimeUnit.MINUTES))
                    .isInstanceOf(ExecutionException.class)
                    .satisfies(failure -> assertThat(backend.remedy(failure)).contains("directConnection"));
        }
    }
}
