package io.distributedlock.benchmarks.server;

import com.mongodb.client.MongoClient;
import io.distributedlock.benchmarks.adapter.MongoBaseline;
import java.util.List;
import java.util.stream.Stream;
import org.bson.Document;

/** Counts the document read and write commands that a MongoDB server has executed. */
final class MongoCounts implements ServerCounts {

    private final MongoClient client;

    MongoCounts(String address) {
        client = MongoBaseline.connect(address);
    }

    @Override
    public long now() {
        Document status = client.getDatabase("admin").runCommand(new Document("serverStatus", 1));
        return Stream.of("find", "findAndModify", "insert", "update", "delete")
                .mapToLong(command -> status.getEmbedded(List.of("metrics", "commands", command, "total"), 0L))
                .sum();
    }

    @Override
    public void close() {
        client.close();
    }
}
