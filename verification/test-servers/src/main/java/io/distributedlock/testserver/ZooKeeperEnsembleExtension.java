package io.distributedlock.testserver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.curator.test.InstanceSpec;
import org.jspecify.annotations.Nullable;

/** An ensemble of ZooKeeper servers in this JVM. Each of them can be killed. */
public final class ZooKeeperEnsembleExtension extends ServerExtension {

    /**
     * A leader keeps running for 50 ticks (10 s) without hearing from its followers. A follower whose connection closes
     * starts an election immediately.
     */
    private static final Map<String, Object> SYNC_LIMIT = Map.of("syncLimit", "50");

    private final int members;

    /** A proxy for each member's quorum port, to which followers connect if it is the leader. */
    private final List<TcpProxy> links = new ArrayList<>();

    private @Nullable ZooKeeperCluster cluster;

    /**
     * Creates an ensemble, to be registered in a static field.
     *
     * @param members how many; three survive the loss of one
     */
    public ZooKeeperEnsembleExtension(int members) {
        this.members = members;
    }

    /**
     * Returns the connect string of the ensemble.
     *
     * @return the addresses of all members, separated by commas
     */
    public String connectString() {
        return running().connectString();
    }

    /**
     * Returns the connect string of one server.
     *
     * @param member its number, from 0
     * @return for example {@code 127.0.0.1:34567}
     */
    public String connectString(int member) {
        return "127.0.0.1:" + spec(member).getPort();
    }

    /**
     * Describes the servers for messages.
     *
     * @return one line
     */
    @Override
    public String flavour() {
        return "ZooKeeper ensemble of " + members + " in this JVM at " + connectString();
    }

    /**
     * Kills one server.
     *
     * @param member its number, from 0
     * @throws Exception if that fails
     */
    public void kill(int member) throws Exception {
        running().kill(spec(member));
    }

    /**
     * Restarts one server.
     *
     * @param member its number, from 0
     * @throws Exception if that fails
     */
    public void start(int member) throws Exception {
        running().restart(spec(member));
    }

    /**
     * Finds the leader.
     *
     * @return its number, from 0; empty until the others follow it
     */
    public OptionalInt leader() {
        return IntStream.range(0, members)
                .filter(member -> links.get(member).isUsed())
                .findFirst();
    }

    /**
     * Partitions the leader, which does not notice for 10 s while the others elect a new one.
     *
     * @param leader its number, from 0
     */
    public void isolate(int leader) {
        links.get(leader).goDownHalfOpen();
    }

    @Override
    public void open() throws Exception {
        try {
            cluster = new ZooKeeperCluster(views());
        } catch (NoClassDefFoundError _) {
            throw Unavailable.because("ZooKeeper ensemble", List.of("curator-test is not on the class path"));
        }
        running().start();
    }

    @Override
    public void close() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        for (TcpProxy link : links) {
            link.close();
        }
        links.clear();
    }

    /** Returns each member's view of the ensemble, in which the others are behind their proxies. */
    private Map<InstanceSpec, List<InstanceSpec>> views() throws IOException {
        Map<String, Object> configuration = new HashMap<>(ZooKeeperServerExtension.CONFIGURATION);
        configuration.putAll(SYNC_LIMIT);
        List<InstanceSpec> direct = new ArrayList<>();
        List<InstanceSpec> linked = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            InstanceSpec member = ZooKeeperInstances.create(configuration);
            TcpProxy link = new TcpProxy(member.getQuorumPort());
            links.add(link);
            direct.add(member);
            linked.add(new InstanceSpec(
                    member.getDataDirectory(),
                    member.getPort(),
                    member.getElectionPort(),
                    link.port(),
                    true,
                    member.getServerId(),
                    -1,
                    -1,
                    configuration,
                    "127.0.0.1"));
        }
        Map<InstanceSpec, List<InstanceSpec>> views = new LinkedHashMap<>();
        for (int i = 0; i < members; i++) {
            List<InstanceSpec> view = new ArrayList<>(linked);
            view.set(i, direct.get(i));
            views.put(direct.get(i), view);
        }
        return views;
    }

    private ZooKeeperCluster running() {
        return Objects.requireNonNull(cluster, "The ensemble of a test exists between beforeAll and afterAll only");
    }

    private InstanceSpec spec(int member) {
        return running().members().get(member);
    }
}
