package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Pgpool-II in front of a PostgreSQL primary and its standby. It balances reads, as it does by default. */
public final class Pgpool implements AutoCloseable {

    /** The number of clients that it serves concurrently. */
    public static final int CLIENTS = 32;

    private static final Path PACKAGES = Path.of("/usr/sbin");

    /** Pgpool-II keeps no connections to the database postgres. */
    private static final String URL = "jdbc:postgresql://%s/shop?user=test";

    private final DatabaseProcess primary;
    private final DatabaseProcess standby;
    private final DatabaseProcess pgpool;

    /**
     * Starts the three servers.
     *
     * @param lag how late the standby applies each commit
     * @param settings further lines of {@code pgpool.conf}
     * @throws IOException if a server does not start
     * @throws SQLException if the primary does not reply
     */
    public Pgpool(Duration lag, String... settings) throws IOException, SQLException {
        List<String> reasons = new ArrayList<>();
        PostgresBinary postgres =
                PostgresBinary.onPath(reasons).orElseThrow(() -> Unavailable.because("PostgreSQL", reasons));
        Path program = Programs.directories(Stream.of(PACKAGES))
                .map(directory -> directory.resolve("pgpool"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> Unavailable.because("Pgpool-II", List.of("no pgpool on PATH or in " + PACKAGES)));
        primary = postgres.start();
        try (Connection connection = DriverManager.getConnection(primaryUrl().replace("/shop", "/postgres"));
                Statement statement = connection.createStatement()) {
            statement.execute("create database shop");
        }
        standby = postgres.startStandbyOf(primary, lag);
        pgpool = new DatabaseProcess("pgpool", Signal.INT::send);
        Path directory = pgpool.directory.path();
        Path users = Files.createFile(directory.resolve("pcp.conf"));
        Path file = Files.writeString(directory.resolve("pgpool.conf"), """
            backend_clustering_mode = 'streaming_replication'
            listen_addresses = '127.0.0.1'
            port = %2$s
            pcp_listen_addresses = ''
            socket_dir = '%1$s'
            pcp_socket_dir = '%1$s'
            logdir = '%1$s'
            pid_file_name = '%1$s/pgpool.pid'
            pool_passwd = ''
            sr_check_user = 'test'
            num_init_children = %3$s
            backend_hostname0 = '127.0.0.1'
            backend_port0 = %4$s
            backend_weight0 = 1
            backend_hostname1 = '127.0.0.1'
            backend_port1 = %5$s
            backend_weight1 = 1
            %6$s
            """.formatted(
                directory, pgpool.port(), CLIENTS, primary.port(), standby.port(), String.join("\n", settings)));
        pgpool.start("successfully started", program.toString(), "-n", "-f", file.toString(), "-F", users.toString());
        await("Pgpool-II accepts connections")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> {
                    try (Connection connection = DriverManager.getConnection(url())) {
                        return connection.isValid(10);
                    }
                });
    }

    /** Returns the JDBC URL of Pgpool-II. */
    public String url() {
        return URL.formatted(pgpool.address());
    }

    /** Returns the port of Pgpool-II. */
    public int port() {
        return Integer.parseInt(pgpool.port());
    }

    /** Returns a JDBC URL that bypasses Pgpool-II. */
    public String primaryUrl() {
        return URL.formatted(primary.address());
    }

    /** Sends a signal to the process of one of the primary's sessions. */
    public void send(Signal signal, long session) {
        signal.send(primary.running()
                .children()
                .filter(child -> child.pid() == session)
                .findFirst()
                .orElseThrow());
    }

    /** Kills the standby. */
    public void killStandby() {
        standby.kill();
    }

    @Override
    public void close() throws IOException {
        pgpool.close();
        standby.close();
        primary.close();
    }
}
