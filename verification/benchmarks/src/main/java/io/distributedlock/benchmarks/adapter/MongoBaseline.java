package io.distributedlock.benchmarks.adapter;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import org.bson.Document;

/** The baseline for MongoDB: inserts a document and deletes it, both with majority write concern. */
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
