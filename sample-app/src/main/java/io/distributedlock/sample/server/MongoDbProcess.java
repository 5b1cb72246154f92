package io.distributedlock.sample.server;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/** Runs the MongoDB on the PATH as a single-member replica set. */
final class MongoDbProcess implements StoreServer {

    private static final Pattern VERSION = Pattern.compile("db version v(\\S+)");

    private @Nullable ChildServer server;

    @Override
    public String start(Path directory, int port) throws IOException {
        String executable = ChildServer.onThePath("mongod")
                .orElseThrow(
                        () -> new IOException("There is no mongod on the PATH. Install it, or set spring.mongodb.uri"));
        // A replica set remembers the ports of its members.
        Path data = Files.createDirectories(directory.resolve("data-" + port));
        try (MongoClient client =
                MongoClients.create("mongodb://127.0.0.1:" + port + "/?directConnection=true&timeoutMS=5000")) {
            server = ChildServer.start(
                    directory.resolve("mongod.log"),
                    () -> becomePrimary(client.getDatabase("admin")),
                    List.of(
                            executable,
                            "--bind_ip=127.0.0.1",
                            "--port=" + port,
                            "--dbpath=" + data,
                            "--replSet=sample",
                            "--oplogSize=64",
                            // Otherwise a shutdown gives clients 15 s to find another member.
                            "--setParameter=shutdownTimeoutMillisForSignaledShutdown=0"));
        }
        return "MongoDB %s (%s)".formatted(ChildServer.version(executable, VERSION), executable);
    }

    /** Initiates the replica set if necessary. Returns whether the server is the primary yet. */
    private static boolean becomePrimary(MongoDatabase admin) {
        try {
            Document state = admin.runCommand(new Document("hello", 1));
            if (!state.containsKey("setName")) {
                admin.runCommand(new Document("replSetInitiate", new Document()));
            }
            return state.getBoolean("isWritablePrimary", false);
        } catch (MongoException _) { // still starting
            return false;
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
