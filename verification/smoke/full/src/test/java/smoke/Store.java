package smoke;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.bson.Document;
import org.h2.tools.Server;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A server on a free port that runs from its first use until the JVM exits. A separate client reads its contents. */
enum Store {
    REDIS("redis://127.0.0.1:%d/3") {
        @Override
        AutoCloseable start(int port, Path data) throws IOException {
            return run(data, "redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "");
        }

        @Override
        List<String> contents() {
            try (RedisClient client = RedisClient.create(address())) {
                return client.connect().sync().keys("*");
            }
        }
    },
    ZOOKEEPER("127.0.0.1:%d") {
        @Override
        AutoCloseable start(int port, Path data) throws Exception {
            Map<String, Object> settings = Map.of("clientPortAddress", "127.0.0.1");
            return new TestingServer(new InstanceSpec(data.toFile(), port, -1, -1, true, -1, 3000, -1, settings), true);
        }

        @Override
        List<String> contents() throws Exception {
            try (ZooKeeper client = new ZooKeeper(address(), 60_000, event -> {})) {
                return ZKUtil.listSubTreeBFS(client, "/");
            }
        }
    },
    ETCD("http://127.0.0.1:%d") {
        @Override
        AutoCloseable start(int port, Path data) throws IOException {
            String peer = "http://127.0.0.1:" + freePort();
            return run(
                    data,
                    "etcd",
                    "--listen-client-urls=" + address(),
                    "--advertise-client-urls=" + address(),
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=default=" + peer);
        }

        @Override
        List<String> contents() throws Exception {
            GetOption prefix = GetOption.builder().isPrefix(true).build();
            try (Client client = Client.builder().endpoints(address()).build()) {
                return client
                        .getKVClient()
                        .get(ByteSequence.from("/", UTF_8), prefix)
                        .get(30, TimeUnit.SECONDS)
                        .getKvs()
                        .stream()
                        .map(entry -> entry.getKey().toString(UTF_8))
                        .toList();
            }
        }
    },
    MONGODB("mongodb://127.0.0.1:%d/orders") {
        @Override
        AutoCloseable start(int port, Path data) throws IOException {
            return run(data, "mongod", "--bind_ip=127.0.0.1", "--port=" + port, "--dbpath=.", "--nounixsocket");
        }

        @Override
        List<String> contents() {
            try (MongoClient client = MongoClients.create(address())) {
                return client.getDatabase("orders")
                        .getCollection("distributed_lock")
                        .find()
                        .map(Document::toJson)
                        .into(new ArrayList<>());
            }
        }
    },
    DATABASE("jdbc:h2:tcp://127.0.0.1:%d/mem:orders;DB_CLOSE_DELAY=-1") {
        @Override
        AutoCloseable start(int port, Path data) throws Exception {
            System.setProperty("h2.bindAddress", "127.0.0.1");
            return Server.createTcpServer("-tcpPort", "" + port, "-tcpDaemon", "-ifNotExists")
                    .start()::stop;
        }

        @Override
        List<String> contents() {
            JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(address(), "shop", "secret"));
            return sql.queryForList("show tables").toString().contains("DISTRIBUTED_LOCK")
                    ? sql.queryForList("select name from distributed_lock", String.class)
                    : List.of();
        }
    };

    private final String address;
    private volatile int port;

    Store(String address) {
        this.address = address;
    }

    abstract AutoCloseable start(int port, Path data) throws Exception;

    /** The keys, paths, documents or rows where the tests expect locks. */
    abstract List<String> contents() throws Exception;

    String address() {
        return address.formatted(port());
    }

    int port() {
        if (port == 0) {
            try {
                port = freePort();
                AutoCloseable server = start(port, Files.createTempDirectory(Applications.BUILD, name()));
                Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
            } catch (Exception e) {
                throw new IllegalStateException(this + " did not start", e);
            }
            await(name()).atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> contents() != null);
        }
        return port;
    }

    private static void stop(AutoCloseable server) {
        try {
            server.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    private static AutoCloseable run(Path directory, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile())
                .start();
        return () -> process.destroyForcibly().waitFor();
    }
}
