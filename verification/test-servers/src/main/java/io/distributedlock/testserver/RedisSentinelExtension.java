package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Redis primary with two replicas and three Sentinels, which replace a primary that does not reply for a second.
 * {@link #uris()} has the Sentinels last. A server that is restarted becomes a replica.
 */
public final class RedisSentinelExtension extends RedisGroup {

    private static final int SERVERS = 3;
    private static final int SENTINELS = 3;
    private static final Duration FORM_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern PRIMARY = Pattern.compile("status=ok,address=127\\.0\\.0\\.1:(\\d+),");

    /** The user with which servers and Sentinels log in to servers. */
    private static final String PEER = "peer";

    /** The credentials of clients. */
    private static final String CLIENT = "client:secret@";

    /** Creates the servers, to be registered in a static field. */
    public RedisSentinelExtension() {}

    /**
     * Returns the URI of the Sentinels.
     *
     * @return the URI, with the user and password for the monitored servers
     */
    public String uri() {
        return sentinels().stream()
                .map(sentinel -> "127.0.0.1:" + sentinel.port())
                .collect(Collectors.joining(",", "redis-sentinel://" + CLIENT, "#main"));
    }

    /**
     * Returns the URI of one server.
     *
     * @param server its number, from 0
     * @return the URI, with user and password
     */
    public String uri(int server) {
        return "redis://" + CLIENT + "127.0.0.1:" + servers.get(server).port();
    }

    /**
     * Waits until all Sentinels agree on a primary that has replicas.
     *
     * @param replicas the minimum number of replicas
     * @return the number of that server
     */
    public int awaitPrimary(int replicas) {
        return await("primary with " + replicas + " replicas")
                .atMost(FORM_TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class) // a server that is reconfigured closes its connections
                .until(() -> primary(replicas), number -> number >= 0);
    }

    private int primary(int replicas) throws IOException {
        List<String> ports = new ArrayList<>();
        for (RedisServerProcess sentinel : sentinels()) {
            Matcher found = PRIMARY.matcher(sentinel.text("INFO sentinel"));
            ports.add(found.find() ? found.group(1) : "none");
        }
        for (int i = 0; i < SERVERS; i++) {
            String port = Integer.toString(servers.get(i).port());
            if (ports.stream().allMatch(port::equals)) {
                String[] online = servers.get(i).text("INFO replication").split("state=online", -1);
                return online.length > replicas ? i : -1;
            }
        }
        return -1;
    }

    /**
     * Partitions a server from the other servers and the Sentinels. Clients can still reach it.
     *
     * @param server its number
     * @throws IOException if it does not reply
     */
    public void isolate(int server) throws IOException {
        // A Sentinel that cannot log in continues as the default user.
        servers.get(server).run("ACL SETUSER default -ping");
        servers.get(server).run("ACL SETUSER " + PEER + " off");
        servers.get(server).run("CLIENT KILL USER " + PEER);
    }

    /**
     * Heals the partition of an isolated server.
     *
     * @param server its number
     * @throws IOException if it does not reply
     */
    public void rejoin(int server) throws IOException {
        servers.get(server).run("ACL SETUSER " + PEER + " on");
        servers.get(server).run("ACL SETUSER default +ping");
    }

    /**
     * Keeps the Sentinels from replacing a primary that is only slow, and from aborting a slow {@link #failOver()}.
     *
     * @throws IOException if a Sentinel does not reply
     */
    public void disableAutomaticFailover() throws IOException {
        for (RedisServerProcess sentinel : sentinels()) {
            sentinel.run("SENTINEL SET main down-after-milliseconds 3600000 failover-timeout 60000");
        }
    }

    /**
     * Promotes a replica while the primary still accepts writes, which are lost. Returns when the former primary has
     * become a replica.
     *
     * @throws IOException if a server does not reply
     */
    public void failOver() throws IOException {
        int former = awaitPrimary(SERVERS - 1);
        int promoted = await("failover")
                .atMost(FORM_TIMEOUT.multipliedBy(6))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> requestFailoverFrom(former), number -> number >= 0 && number != former);
        // The Sentinels would do this, but only after 8 s.
        servers.get(former).run("REPLICAOF 127.0.0.1 " + servers.get(promoted).port());
        awaitPrimary(SERVERS - 1);
    }

    /**
     * A Sentinel rejects the request during a failover and without a suitable replica, and may abort an accepted one.
     *
     * @return the primary before the request
     */
    private int requestFailoverFrom(int former) throws IOException {
        int present = primary(0);
        if (present == former) {
            sentinels().getFirst().run("SENTINEL FAILOVER main");
        }
        return present;
    }

    /**
     * Sends a command as an operator would.
     *
     * @param server its number in {@link #uris()}
     * @param command the command with its arguments
     * @return the first line of the reply
     * @throws IOException if the server does not reply
     */
    public String run(int server, String command) throws IOException {
        return servers.get(server).run(command);
    }

    private List<RedisServerProcess> sentinels() {
        return servers.subList(SERVERS, servers.size());
    }

    @Override
    String startAll(RedisBinary binary) throws IOException {
        for (int i = 0; i < SERVERS; i++) {
            start(binary, ServerPorts.reserve(), serverOptions(binary));
        }
        for (int i = 0; i < SENTINELS; i++) {
            start(binary, ServerPorts.reserve(), sentinelOptions());
        }
        awaitPrimary(SERVERS - 1);
        for (RedisServerProcess sentinel : sentinels()) {
            String all = "slaves=" + (SERVERS - 1) + ",sentinels=" + SENTINELS;
            await("Sentinels that know each other")
                    .atMost(FORM_TIMEOUT)
                    .until(() -> sentinel.text("INFO sentinel").contains(all));
        }
        return SERVERS + " servers with " + SENTINELS + " Sentinels at " + uri().replace(CLIENT, "");
    }

    private List<String> serverOptions(RedisBinary binary) throws IOException {
        // Redis 6.0 allows all channels, and has no rule for them.
        String rules = " on >secret ~* +@all" + (binary.version().contains("v=6.0.") ? "" : " &*");
        List<String> options = new ArrayList<>(List.of(
                "--user " + PEER + rules,
                "--user client" + rules,
                "--masteruser " + PEER,
                "--masterauth secret",
                "--repl-diskless-sync-delay 0"));
        if (!servers.isEmpty()) {
            options.addAll(List.of(
                    "--replicaof",
                    "127.0.0.1",
                    Integer.toString(servers.getFirst().port())));
        }
        return options;
    }

    private List<String> sentinelOptions() {
        return List.of(
                "--sentinel",
                "--sentinel monitor main 127.0.0.1 " + servers.getFirst().port() + " 2",
                "--sentinel auth-user main " + PEER,
                "--sentinel auth-pass main secret",
                "--sentinel down-after-milliseconds main 1000",
                "--sentinel failover-timeout main 5000");
    }
}
