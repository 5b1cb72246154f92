package io.distributedlock.zookeeper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.server.ContainerManager;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.RequestProcessor;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A real ZooKeeper server in this JVM, whose data and requests tests can see. */
final class LocalZooKeeper implements AutoCloseable {

    /** The node of the periodic cleanup's lock. */
    static final String CLEANUP_NODE = LockPaths.encode("\ncleanup");

    private static final int MAX_CONNECTIONS = 200;

    /** Requests that the client sends by itself. */
    private static final Set<Integer> NOT_OURS =
            Set.of(OpCode.ping, OpCode.createSession, OpCode.closeSession, OpCode.setWatches, OpCode.setWatches2);

    static {
        // No test needs data that survives a power failure, or checksums of it.
        System.setProperty("zookeeper.forceSync", "no");
        System.setProperty("zookeeper.digest.enabled", "false");
    }

    /** The kind of a delete that only confirms the session, see {@link Requests#confirm}. */
    static final String CONFIRM = "confirm";

    /** The kind of the heartbeat's read, see {@link Requests#touch}. */
    static final String TOUCH = "touch";

    /** The kind of a delete of an idle lock's node, see {@link LockNodeCache}. */
    static final String DELETE_IDLE = "deleteIdle";

    private final Path directory;
    private final int tickMillis;
    private final Map<String, Integer> requests = new ConcurrentHashMap<>();
    private final Map<Long, List<String>> recorded = new ConcurrentHashMap<>();
    private final Map<Long, PausedSession> pauses = new ConcurrentHashMap<>();
    private volatile boolean full;
    private int port;
    private ZooKeeperServer server;
    private NIOServerCnxnFactory connections;

    /** @param tickMillis sessions last from 2 to 20 ticks */
    LocalZooKeeper(Path directory, int tickMillis) {
        this.directory = directory;
        this.tickMillis = tickMillis;
    }

    LocalZooKeeper start() throws Exception {
        server = new ZooKeeperServer(directory.toFile(), directory.toFile(), tickMillis) {
            @Override
            public void submitRequestNow(Request request) {
                String kind = kindOf(request);
                if (!NOT_OURS.contains(request.type) && !isOfTheCleanup(request)) {
                    requests.merge(kind, 1, Integer::sum);
                    List<String> ofSession = recorded.get(request.sessionId);
                    if (ofSession != null && !kind.equals(TOUCH)) {
                        ofSession.add(Request.op2String(request.type));
                    }
                }
                PausedSession pause = pauses.get(request.sessionId);
                if (pause == null) {
                    super.submitRequestNow(request);
                } else {
                    pause.submit(kind, () -> super.submitRequestNow(request));
                }
            }

            @Override
            public void checkQuota(String path, byte[] lastData, byte[] data, int type)
                    throws KeeperException.QuotaExceededException {
                if (full) {
                    throw new KeeperException.QuotaExceededException(path);
                }
            }
        };
        connections = new NIOServerCnxnFactory();
        connections.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), MAX_CONNECTIONS);
        connections.startup(server);
        port = connections.getLocalPort();
        return this;
    }

    /** Closes all connections. The data stays in the directory. */
    void stop() {
        connections.shutdown();
        try {
            server.getTxnLogFactory().close(); // Windows cannot delete an open file
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int port() {
        return port;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Rejects writes as if a quota were exceeded. The setting for real quotas applies to all servers of a JVM. */
    void fill(boolean full) {
        this.full = full;
    }

    /** Ends a session, and drops the requests that its pause holds back. */
    void endSession(long session) {
        pauses.remove(session);
        server.closeSession(session);
    }

    /** Returns the sessions that have not ended. */
    Set<Long> sessions() {
        return Set.copyOf(server.getZKDatabase().getSessions());
    }

    /** Deletes empty containers now; a server does so once a minute. */
    void deleteEmptyContainers() throws InterruptedException {
        new ContainerManager(
                        server.getZKDatabase(),
                        new RequestProcessor() {
                            @Override
                            public void processRequest(Request request) {
                                server.submitRequestNow(request);
                            }

                            @Override
                            public void shutdown() {}
                        },
                        1,
                        Integer.MAX_VALUE)
                .checkContainers();
    }

    DataTree tree() {
        return server.getZKDatabase().getDataTree();
    }

    List<String> children(String path) {
        var node = tree().getNode(path);
        if (node == null) {
            return List.of();
        }
        Set<String> children;
        synchronized (node) {
            children = new TreeSet<>(node.getChildren());
        }
        return List.copyOf(children);
    }

    /** Returns the number of requests of each kind since the last call. */
    Map<String, Integer> requests() {
        Map<String, Integer> since = new TreeMap<>();
        requests.keySet().forEach(kind -> since.put(kind, requests.remove(kind)));
        return since;
    }

    /**
     * Like {@link #requests}, but without the kinds that timers send: their number depends on how long a test takes.
     */
    Map<String, Integer> foregroundRequests() {
        Map<String, Integer> since = requests();
        since.remove(CONFIRM);
        since.remove(TOUCH);
        since.remove(DELETE_IDLE);
        return since;
    }

    /** Whether the periodic cleanup is taking its lock, which it may do during any test that takes long enough. */
    private static boolean isOfTheCleanup(Request request) {
        try {
            String path = switch (request.type) {
                case OpCode.create2, OpCode.createContainer ->
                    request.readRequestRecord(CreateRequest::new).getPath();
                case OpCode.getChildren2 ->
                    request.readRequestRecord(GetChildren2Request::new).getPath();
                default -> "";
            };
            return path.contains(CLEANUP_NODE) || (request.type == OpCode.getChildren2 && path.endsWith("/#notes"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String kindOf(Request request) {
        String path;
        try {
            if (request.type == OpCode.exists
                    && request.readRequestRecord(ExistsRequest::new).getPath().endsWith("/#/#")) {
                return TOUCH;
            }
            if (request.type != OpCode.delete) {
                return Request.op2String(request.type);
            }
            path = request.readRequestRecord(DeleteRequest::new).getPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (path.endsWith("/#/#")) {
            return CONFIRM;
        }
        // The name of a claim's node contains a '#'. Lock names have it escaped.
        return path.contains("#") ? "delete" : DELETE_IDLE;
    }

    /** Returns a live list of the kinds of requests that a session sends from now on, except {@link #TOUCH}. */
    List<String> record(long session) {
        List<String> kinds = new CopyOnWriteArrayList<>();
        recorded.put(session, kinds);
        return kinds;
    }

    /** Pauses a session before the last of these kinds of requests. */
    PausedSession pause(long session, String... kinds) {
        PausedSession pause = new PausedSession(List.of(kinds));
        pauses.put(session, pause);
        return pause;
    }

    /** Drops all watches without informing the clients, so their notifications are lost. */
    void dropWatches() {
        connections.getConnections().forEach(tree()::removeCnxn);
    }

    int watches() {
        return tree().getWatchCount();
    }

    /** Returns the sessions that watch a node. */
    Set<Long> watchersOf(String path) {
        Set<Long> sessions = tree().getWatchesByPath().getSessions(path);
        return sessions == null ? Set.of() : sessions;
    }

    @Override
    public void close() {
        stop();
    }
}
