package io.distributedlock.mongodb;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testserver.TcpProxy;
import io.distributedlock.testserver.storm.Probes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.bson.Document;
import org.bson.conversions.Bson;

/** Two clients of a server, the first behind a proxy, in a dedicated namespace. */
class MongoFixture implements BackendFixture {

    static final String DATABASE = "test";
    static final String COLLECTION = "distributed_lock";

    private final String namespace = "test-" + UUID.randomUUID();
    private final Bson own = Filters.eq("_id.namespace", namespace);
    private final TcpProxy proxy;
    private final MongoClient first;
    private final MongoClient second;
    private final LockBackend one;
    private final LockBackend two;

    MongoFixture(String url) throws IOException {
        String address = new ConnectionString(url).getHosts().get(0);
        proxy = new TcpProxy(Integer.parseInt(address.substring(address.indexOf(':') + 1)));
        first = MongoClients.create("mongodb://" + proxy.address() + "/?directConnection=true");
        second = MongoClients.create(url);
        one = new MongoLockBackend(first, namespace, DATABASE, COLLECTION);
        two = new MongoLockBackend(second, namespace, DATABASE, COLLECTION);
    }

    private MongoCollection<Document> locks() {
        return second.getDatabase(DATABASE).getCollection(COLLECTION);
    }

    @Override
    public boolean mustKeepNotes() {
        return true;
    }

    @Override
    public LockBackend one() {
        return one;
    }

    @Override
    public LockBackend two() {
        return two;
    }

    @Override
    public void expire(String name) throws Exception {
        two.forceRelease(name).get();
    }

    @Override
    public boolean canLoseData() {
        return true;
    }

    @Override
    public void loseData() {
        locks().deleteMany(own);
    }

    @Override
    public Optional<AutoCloseable> holdAsLaterVersion(String name) {
        long now = System.currentTimeMillis() * 1_000;
        String holder = "later u7 1 %d %d 60000 0 lock_later shop&host&main".formatted(now, now + 60_000_000);
        locks().insertOne(new Document("_id", new Document("namespace", namespace).append("lock", name))
                .append("version", 1L)
                .append("queue", now + "\n" + holder)
                .append("written", Date.from(Instant.now())));
        return Optional.of(() -> expire(name));
    }

    @Override
    public boolean canDelayReplies() {
        return true;
    }

    @Override
    public void delayReplies(Duration delay) {
        proxy.delayReplies(delay);
    }

    /** Documents of free locks stay for an hour: they have no line for a claim. */
    @Override
    public Collection<String> leftovers() {
        return leftovers(second, namespace);
    }

    static Collection<String> leftovers(MongoClient client, String namespace) {
        List<String> left = new ArrayList<>();
        client.getDatabase(DATABASE)
                .getCollection(COLLECTION)
                .find(Filters.and(Filters.eq("_id.namespace", namespace), Filters.regex("queue", "\n")))
                .forEach(lock -> {
                    if (!Probes.hasExpired(
                            String.valueOf(lock.get("_id")),
                            lock.getDate("written").toInstant().toEpochMilli() * 1000,
                            lock.getString("queue"))) {
                        left.add(lock.toString());
                    }
                });
        return left;
    }

    @Override
    public int manyNames() {
        return 1_000;
    }

    @Override
    public int criticalSections() {
        return 150;
    }

    @Override
    public void close() throws Exception {
        one.close();
        two.close();
        first.close();
        second.close();
        proxy.close();
    }
}
