package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.Document;

/** A {@code mongod} or {@code mongos} on a free port of 127.0.0.1, with its data in a temporary directory. */
final class MongoDbProcess extends ServerProcess {

    static final String REPLICA_SET = "test";

    private static final String ROUTER = "mongos";

    private final Path binary;
    private final List<String> options;
    private final int port = ServerPorts.reserve();

    private MongoDbProcess(Path binary, List<String> options) throws IOException {
        super("mongod");
        this.binary = binary;
        this.options = options;
    }

    /** Starts a server that belongs to no replica set. */
    static MongoDbProcess start(Path binary, List<String> options) throws IOException {
        MongoDbProcess started = new MongoDbProcess(binary, options);
        started.start();
        return started;
    }

    /** Starts a new replica set. Returns when it has a primary. */
    static List<MongoDbProcess> startReplicaSet(Path binary, int size) throws IOException {
        return startReplicaSet(binary, size, REPLICA_SET, List.of());
    }

    /** Starts a router, which comes first in the result, a config server and one shard. */
    static List<MongoDbProcess> startSharded(Path binary) throws IOException {
        MongoDbProcess config =
                startReplicaSet(binary, 1, "config", List.of("--configsvr")).getFirst();
        MongoDbProcess shard =
                startReplicaSet(binary, 1, "shard", List.of("--shardsvr")).getFirst();
        MongoDbProcess router = start(binary.resolveSibling(ROUTER), List.of("--configdb=config/" + config.address()));
        router.run(new Document("addShard", "shard/" + shard.address()));
        return List.of(router, shard, config);
    }

    private static List<MongoDbProcess> startReplicaSet(Path binary, int size, String name, List<String> role)
            throws IOException {
        List<String> options = new ArrayList<>(List.of("--replSet", name, "--oplogSize", "64"));
        options.addAll(role);
        List<MongoDbProcess> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            members.add(new MongoDbProcess(binary, options));
            members.get(i).launch();
        }
        members.forEach(MongoDbProcess::awaitReady);
        List<Document> addresses = IntStream.range(0, size)
                .mapToObj(i ->
                        new Document("_id", i).append("host", members.get(i).address()))
                .toList();
        // By default, the loss of a primary is detected after 10 s.
        Document settings = new Document("electionTimeoutMillis", 2_000).append("heartbeatIntervalMillis", 500);
        members.getFirst()
                .run(new Document(
                        "replSetInitiate",
                        new Document("_id", name).append("members", addresses).append("settings", settings)));
        await("primary of the replica set")
                .atMost(Duration.ofMinutes(1))
                .until(() -> members.stream()
                        .anyMatch(member -> member.run(new Document("hello", 1)).getBoolean("isWritablePrimary")));
        return members;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    ProcessBuilder program() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                binary.toString(),
                "--bind_ip=127.0.0.1",
                "--port=" + port,
                "--nounixsocket",
                // Tests use fail points to make single commands fail.
                "--setParameter=enableTestCommands=1"));
        if (!binary.endsWith(ROUTER)) {
            Path data = Files.createDirectories(directory.path().resolve("data"));
            command.addAll(List.of("--dbpath=" + data, "--wiredTigerCacheSizeGB=0.25"));
        }
        command.addAll(options);
        return new ProcessBuilder(command);
    }

    @Override
    boolean isReady() {
        try (Socket connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return connection.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private Document run(Document command) {
        try (MongoClient client = MongoClients.create("mongodb://" + address() + "/?directConnection=true")) {
            return client.getDatabase("admin").runCommand(command);
        }
    }
}
