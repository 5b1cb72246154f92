package io.distributedlock.benchmarks.growth;

import com.mongodb.client.MongoClient;
import io.distributedlock.benchmarks.adapter.MongoBaseline;
import java.util.List;
import java.util.OptionalLong;
import org.bson.Document;

/** Requests from {@code serverStatus}, and the uncompressed size of the documents, without indexes. */
final class MongoCounters implements Counters {

    private final MongoClient client;

    MongoCounters(String address) {
        client = MongoBaseline.connect(address);
    }

    @Override
    public long requests() {
        return number(status(), "network", "numRequests");
    }

    /** A single write is a {@code findAndModify}; each write of a bulk counts as an update. */
    @Override
    public OptionalLong conflicts() {
        Document status = status();
        long tried = number(status, "metrics", "commands", "findAndModify", "total")
                + number(status, "opcounters", "update");
        long written =
                number(status, "metrics", "document", "updated") + number(status, "metrics", "document", "inserted");
        return OptionalLong.of(tried - written);
    }

    @Override
    public Contents contents() {
        Document statistics = client.getDatabase("bench").runCommand(new Document("collStats", "distributed_lock"));
        return new Contents(number(statistics, "count"), "documents", number(statistics, "size"));
    }

    private Document status() {
        return client.getDatabase("admin").runCommand(new Document("serverStatus", 1));
    }

    private static long number(Document document, String... path) {
        return document.getEmbedded(List.of(path), Number.class).longValue();
    }
}
