package io.distributedlock.testserver;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A connection pooler in front of PostgreSQL, in transaction mode. Needs {@code pgbouncer} on the PATH or where
 * packages install it.
 */
public final class PgBouncer implements AutoCloseable {

    private static final Path PACKAGES = Path.of("/usr/sbin");

    private final DatabaseProcess process;
    private final String url;

    private PgBouncer(DatabaseProcess process, String url) {
        this.process = process;
        this.url = url;
    }

    /**
     * Starts a pooler. Without the program, the test is skipped with a printed reason, or fails if the environment has
     * {@code CI=true}.
     *
     * @param postgres a URL like {@link PostgresServerExtension#url()}
     * @return the pooler, which must be closed before the server
     * @throws IOException if it does not start
     */
    public static PgBouncer before(String postgres) throws IOException {
        return before(postgres, "any");
    }

    /**
     * Starts a pooler that asks for the password {@code secret}.
     *
     * @param postgres a URL like {@link PostgresServerExtension#url()}
     * @return the pooler, whose URL has no password
     * @throws IOException if it does not start
     */
    public static PgBouncer withPasswordBefore(String postgres) throws IOException {
        return before(postgres, "scram-sha-256");
    }

    private static PgBouncer before(String postgres, String authentication) throws IOException {
        Path program = Programs.directories(Stream.of(PACKAGES))
                .map(directory -> directory.resolve("pgbouncer"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> Unavailable.because("PgBouncer", List.of("no pgbouncer on PATH or in " + PACKAGES)));
        URI server = URI.create(postgres.substring("jdbc:".length()));
        DatabaseProcess process = new DatabaseProcess("pgbouncer", Signal.INT::send);
        Path settings = process.data().resolveSibling("pgbouncer.ini");
        Path users = Files.writeString(settings.resolveSibling("users.txt"), "\"test\" \"secret\"\n");
        Files.writeString(
                settings, """
                [databases]
                * = host=%s port=%d user=test
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %s
                unix_socket_dir =
                auth_type = %s
                auth_file = %s
                pool_mode = transaction
                ignore_startup_parameters = extra_float_digits
                """.formatted(server.getHost(), server.getPort(), process.port(), authentication, users));
        process.start("process up", program.toString(), settings.toString());
        return new PgBouncer(
                process, postgres.replace(server.getAuthority(), process.address()) + "&prepareThreshold=0");
    }

    /**
     * Returns the JDBC URL of the database behind it.
     *
     * @return the URL, without server-side prepared statements
     */
    public String url() {
        return url;
    }

    /**
     * Returns the JDBC URL with the driver's defaults. PgBouncer supports prepared statements by default from 1.24 on.
     *
     * @return the URL, with which the driver prepares a statement on the server at its fifth execution
     */
    public String urlWithPreparedStatements() {
        return url.replace("&prepareThreshold=0", "");
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
