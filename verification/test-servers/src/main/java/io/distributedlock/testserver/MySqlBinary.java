package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The MySQL server binary.
 *
 * @param server {@code mysqld}
 */
record MySqlBinary(Path server) implements DatabaseBinary {

    private static final Pattern VERSION = Pattern.compile("Ver (\\S+)");

    static Optional<MySqlBinary> onPath(List<String> reasons) {
        Optional<MySqlBinary> found = Programs.directories()
                .map(directory -> new MySqlBinary(directory.resolve("mysqld")))
                .filter(MySqlBinary::isMySql)
                .findFirst();
        if (found.isEmpty()) {
            reasons.add("no mysqld on PATH");
        }
        return found;
    }

    /** MariaDB's packages also install a {@code mysqld}. */
    private boolean isMySql() {
        try {
            return Files.isExecutable(server) && !version().contains("MariaDB");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String version() throws IOException {
        return Programs.version(server, VERSION);
    }

    /** Starts a new server with a database {@code test}, and a user {@code root} without a password. */
    @Override
    public DatabaseProcess start() throws IOException {
        DatabaseProcess process = new DatabaseProcess("mysql", Process::destroyForcibly);
        Path firstStatements = process.data().resolveSibling("first.sql");
        Files.writeString(firstStatements, "create database test;\n");
        process.make(command(process, "--initialize-insecure", "--init-file=" + firstStatements));
        process.start(
                "ready for connections",
                command(
                        process,
                        "--bind-address=127.0.0.1",
                        "--port=" + process.port(),
                        "--socket=mysql.sock",
                        "--mysqlx=OFF",
                        "--innodb-flush-log-at-trx-commit=2"));
        return process;
    }

    /** The data need not survive a crash of the machine. */
    private String[] command(DatabaseProcess process, String... options) {
        List<String> command = new ArrayList<>(List.of(
                server.toString(),
                "--no-defaults",
                "--datadir=" + process.data(),
                "--tmpdir=" + process.data().getParent(),
                // A full redo log stalls all commits for seconds.
                "--innodb-redo-log-capacity=64M",
                "--innodb-doublewrite=OFF",
                // Saves several thread switches per commit.
                "--innodb-log-writer-threads=OFF",
                "--sync-binlog=0"));
        command.addAll(List.of(options));
        return command.toArray(String[]::new);
    }
}
