package io.distributedlock.testserver;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.test.DirectoryUtils;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.QuorumConfigBuilder;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;

/**
 * ZooKeeper servers in this JVM, which keep their ports and data across restarts. Unlike with curator-test's launchers,
 * a server that fails does not end the JVM with all its tests.
 */
public final class ZooKeeperCluster implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private final Map<InstanceSpec, List<InstanceSpec>> views = new LinkedHashMap<>();
    private final Map<InstanceSpec, ZooKeeperServerEmbedded> running = new ConcurrentHashMap<>();

    /**
     * Creates a cluster without starting it.
     *
     * @param members from {@link ZooKeeperInstances}; one for a standalone server
     */
    public ZooKeeperCluster(InstanceSpec... members) {
        Stream.of(members).forEach(member -> views.put(member, List.of(members)));
    }

    /** @param views each member, and the addresses at which it reaches all of them */
    ZooKeeperCluster(Map<InstanceSpec, List<InstanceSpec>> views) {
        this.views.putAll(views);
    }

    /**
     * Returns the members.
     *
     * @return all of them, running or not
     */
    public List<InstanceSpec> members() {
        return List.copyOf(views.keySet());
    }

    /**
     * Returns the addresses of all members.
     *
     * @return for example {@code 127.0.0.1:12001,127.0.0.1:12002}
     */
    public String connectString() {
        return members().stream().map(member -> "127.0.0.1:" + member.getPort()).collect(Collectors.joining(","));
    }

    /**
     * Starts all members.
     *
     * @throws Exception if one does not start
     */
    public void start() throws Exception {
        for (InstanceSpec member : members()) {
            restart(member);
        }
    }

    /**
     * Starts a member, after stopping it if it runs.
     *
     * @param member one of {@link #members()}
     * @throws Exception if it does not start
     */
    public void restart(InstanceSpec member) throws Exception {
        kill(member);
        IntStream.of(member.getPort(), member.getElectionPort(), member.getQuorumPort())
                .forEach(ServerPorts::awaitClosed);
        List<InstanceSpec> view = Objects.requireNonNull(views.get(member), "not a member");
        Properties settings;
        try (QuorumConfigBuilder builder = new QuorumConfigBuilder(view)) {
            settings = builder.buildConfigProperties(view.indexOf(member));
        }
        settings.setProperty("admin.enableServer", "false");
        settings.setProperty("4lw.commands.whitelist", "*");
        ZooKeeperServerEmbedded server = ZooKeeperServerEmbedded.builder()
                .configuration(settings)
                .baseDir(member.getDataDirectory().toPath())
                .exitHandler(ExitHandler.LOG_ONLY)
                .build();
        running.put(member, server);
        server.start(START_TIMEOUT.toMillis());
    }

    /**
     * Stops a member, if it runs.
     *
     * @param member one of {@link #members()}
     */
    public void kill(InstanceSpec member) {
        ZooKeeperServerEmbedded server = running.remove(member);
        if (server != null) {
            server.close();
        }
    }

    /** Stops all members, and deletes their data. */
    @Override
    public void close() throws IOException {
        members().forEach(this::kill);
        for (InstanceSpec member : members()) {
            DirectoryUtils.deleteRecursively(member.getDataDirectory());
        }
    }
}
