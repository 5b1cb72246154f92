package io.distributedlock.zookeeper;

import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ZooKeeperEnsembleExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An ensemble of three, which loses nothing with its leader. */
@Tag("topologies")
class ZooKeeperStormTests implements StormTests {

    private static final Duration SESSION = Duration.ofSeconds(3);

    @RegisterExtension
    static final ZooKeeperEnsembleExtension ensemble = new ZooKeeperEnsembleExtension(3);

    /** @param arguments connect string, namespace */
    public static void main(String[] arguments) throws Exception {
        StormProcess.run(new ZooKeeperLockBackend(
                new ZooKeeperSettings(arguments[0], SESSION, SESSION, ZooKeeperSettings.DEFAULT_ROOT, arguments[1])));
    }

    @Override
    public Store store() {
        String namespace = "storm-" + UUID.randomUUID();
        return Store.of(() -> claims(namespace), ensemble.connectString(), namespace)
                .withSession(SESSION)
                .withFault("crash of the leader", () -> {
                    int leader = await().atMost(Duration.ofMinutes(1))
                            .dontCatchUncaughtExceptions() // of a server that was killed
                            .until(ensemble::leader, OptionalInt::isPresent)
                            .orElseThrow();
                    ensemble.kill(leader);
                    ensemble.start(leader);
                });
    }

    /** Lists the nodes of claims. The server removes the empty nodes of locks by itself. */
    private static List<String> claims(String namespace) throws Exception {
        List<String> claims = new ArrayList<>();
        try (ApplicationClient client = ApplicationClient.started(ensemble.connectString(), "")) {
            String base = ZooKeeperSettings.DEFAULT_ROOT + "/" + namespace;
            for (String lock : children(client, base)) {
                if (!lock.equals("#notes") && !lock.equals(LocalZooKeeper.CLEANUP_NODE)) {
                    children(client, base + "/" + lock).stream()
                            .filter(child -> !child.equals("note"))
                            .forEach(child -> claims.add(lock + "/" + child));
                }
            }
        }
        return claims;
    }

    private static List<String> children(ApplicationClient client, String path) throws Exception {
        try {
            return client.curator().getChildren().forPath(path);
        } catch (KeeperException.NoNodeException _) {
            return List.of();
        } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException e) {
            return List.of(e.toString()); // the storm repeats the query
        }
    }
}
