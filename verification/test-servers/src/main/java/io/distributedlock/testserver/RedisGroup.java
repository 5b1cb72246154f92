package io.distributedlock.testserver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Several Redis servers for the tests of a class. They run the {@code redis-server} on the PATH, else the embedded one.
 * With none, the tests are skipped with a printed reason, or fail if the environment has {@code CI=true}.
 */
abstract class RedisGroup extends ServerExtension {

    /** In startup order, which is also the order of their indexes. */
    final List<RedisServerProcess> servers = new ArrayList<>();

    private String flavour = "not started";

    /**
     * Starts all servers and waits until they know each other.
     *
     * @return a description of the running servers, for messages
     */
    abstract String startAll(RedisBinary binary) throws IOException;

    final void start(RedisBinary binary, int port, List<String> options) throws IOException {
        RedisServerProcess server = new RedisServerProcess(binary.file(), port, options);
        servers.add(server);
        server.start();
    }

    @Override
    public String flavour() {
        return flavour;
    }

    /**
     * Returns the servers' URIs, which survive a restart.
     *
     * @return one URI per server
     */
    public List<String> uris() {
        return servers.stream()
                .map(server -> "redis://127.0.0.1:" + server.port())
                .toList();
    }

    /**
     * Kills a server, as in a crash, and waits until it has exited.
     *
     * @param server its index in {@link #uris()}
     */
    public void kill(int server) {
        servers.get(server).send(Signal.KILL);
    }

    /**
     * Starts a server that was killed, without its data unless a test has sent it SAVE before. Returns when it replies.
     *
     * @param server its index in {@link #uris()}
     */
    public void start(int server) {
        servers.get(server).start();
    }

    /**
     * Pauses a server: connections stay open, and no request gets a reply.
     *
     * @param server its index in {@link #uris()}
     */
    public void pause(int server) {
        servers.get(server).send(Signal.STOP);
    }

    /**
     * Resumes a paused server.
     *
     * @param server its index in {@link #uris()}
     */
    public void resume(int server) {
        servers.get(server).send(Signal.CONT);
    }

    @Override
    public void open() throws IOException {
        List<String> reasons = new ArrayList<>();
        RedisBinary binary = RedisBinary.onPath(reasons)
                .or(() -> RedisBinary.embedded(reasons))
                .orElseThrow(() -> Unavailable.because("Redis", reasons));
        flavour = "%s, %s %s".formatted(startAll(binary), binary.version(), binary.from());
    }

    /** Stops the servers in reverse order, so that Sentinels do not fail over during the shutdown. */
    @Override
    public void close() throws IOException {
        for (int i = servers.size() - 1; i >= 0; i--) {
            servers.get(i).close();
        }
        servers.clear();
    }
}
