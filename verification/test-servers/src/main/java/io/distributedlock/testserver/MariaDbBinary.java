package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The MariaDB binaries.
 *
 * @param install {@code mariadb-install-db}
 * @param server {@code mariadbd}
 */
record MariaDbBinary(Path install, Path server) implements DatabaseBinary {

    /** Packages install servers here, but many users do not have these directories on their PATH. */
    private static final List<Path> PACKAGES = List.of(Path.of("/usr/sbin"), Path.of("/usr/libexec"));

    /** The data need not survive a crash. Versions without this option ignore it. */
    private static final String NO_SYNC = "--loose-innodb-flush-method=nosync";

    private static final String SMALL_LOG = "--innodb-log-file-size=10M";

    private static final Pattern VERSION = Pattern.compile("Ver (\\S+?)-MariaDB");

    static Optional<MariaDbBinary> onPath(List<String> reasons) {
        Optional<Path> install = find("mariadb-install-db");
        Optional<Path> server = find("mariadbd");
        if (install.isEmpty() || server.isEmpty()) {
            reasons.add("no mariadb-install-db and mariadbd on PATH or in " + PACKAGES);
            return Optional.empty();
        }
        return Optional.of(new MariaDbBinary(install.get(), server.get()));
    }

    @Override
    public String version() throws IOException {
        return Programs.version(server, VERSION);
    }

    /** Starts a new server with a database {@code test}, and a user {@code root} without a password. */
    @Override
    public DatabaseProcess start() throws IOException {
        DatabaseProcess process = initialize();
        start(process);
        return process;
    }

    /** Creates the files of a server. */
    DatabaseProcess initialize() throws IOException {
        DatabaseProcess process = new DatabaseProcess("mariadb", Process::destroyForcibly);
        process.make(
                install.toString(),
                "--no-defaults",
                "--datadir=" + process.data(),
                temporaryFiles(process),
                "--auth-root-authentication-method=normal",
                "--skip-name-resolve",
                NO_SYNC,
                SMALL_LOG);
        return process;
    }

    void start(DatabaseProcess process, String... options) {
        Stream<String> command = Stream.of(
                server.toString(),
                "--no-defaults",
                "--datadir=" + process.data(),
                temporaryFiles(process),
                "--bind-address=127.0.0.1",
                "--port=" + process.port(),
                "--socket=mariadb.sock",
                "--skip-name-resolve",
                "--innodb-flush-log-at-trx-commit=2",
                NO_SYNC,
                SMALL_LOG);
        process.start(
                "ready for connections",
                Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private static Optional<Path> find(String program) {
        return Programs.directories(PACKAGES.stream())
                .map(directory -> directory.resolve(program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** A server that starts deletes the temporary tables in this directory, including those of other servers. */
    private static String temporaryFiles(DatabaseProcess process) {
        return "--tmpdir=" + process.data().getParent();
    }
}
