package smoke;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/** A Kafka broker in this JVM. Spring Kafka's embedded broker would listen on all network interfaces. */
final class KafkaBroker implements AutoCloseable {

    final String address = "127.0.0.1:" + RecipeFixture.freePort();
    private final KafkaRaftServer server;

    /** @param partitions of each topic, which is created on first use */
    KafkaBroker(Path directory, int partitions) throws IOException {
        String controller = "127.0.0.1:" + RecipeFixture.freePort();
        Properties settings = new Properties();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", "1");
        settings.put("controller.quorum.voters", "1@" + controller);
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("listeners", "PLAINTEXT://" + address + ",CONTROLLER://" + controller);
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put("num.partitions", "" + partitions);
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("offsets.topic.replication.factor", "1");
        Path file = directory.resolve("server.properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            settings.store(out, null);
        }
        StorageTool.execute(new String[] {"format", "-t", "" + Uuid.randomUuid(), "-c", "" + file}, System.out);
        server = new KafkaRaftServer(KafkaConfig.fromProps(settings), Time.SYSTEM);
        server.startup();
    }

    @Override
    public void close() {
        server.shutdown();
        server.awaitShutdown();
    }
}
