package io.distributedlock.benchmarks.adapter;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import org.bson.Document;

/** The least that a lock in MongoDB can do: insert a document and delete it, each confirmed by most members. */
public final class MongoBaseline implements LockClient {

    private final MongoClient client;

    MongoBaseline(String address) {
        client = connect(address);
    }

    /** Connects to this address only, which may be that of a relay. */
    public static MongoClient connect(String address) {
        return MongoClients.create("mongodb://" + address + "/?directConnection=true&w=majority");
    }

    @Override
    public Mutex mutex(String name) {
        MongoCollection<Document> locks = client.getDatabase("bench").getCollection("baseline");
        Document lock = new Document("_id", name);
        return new Mutex() {
            @Override
            public long acquire() {
                locks.insertOne(lock);
                return NO_TOKEN;
            }

            @Override
            public void release() {
                locks.deleteOne(lock);
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
