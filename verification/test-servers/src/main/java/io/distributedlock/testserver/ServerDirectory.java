package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary directory for the data of a server.
 *
 * @param path the directory
 */
record ServerDirectory(Path path) {

    /** Names another parent directory, such as one in memory. Tests kill processes, but never the machine. */
    private static final String PARENT_VARIABLE = "LOCK_TEST_DATA_DIR";

    /** One of these users exists nearly everywhere. */
    private static final List<String> OTHER_USERS = List.of("postgres", "mysql", "nobody");

    static ServerDirectory create(String prefix) throws IOException {
        String parent = System.getenv().getOrDefault(PARENT_VARIABLE, System.getProperty("java.io.tmpdir"));
        return new ServerDirectory(Files.createTempDirectory(Path.of(parent).toAbsolutePath(), prefix));
    }

    /**
     * Gives the directory to an ordinary user, because some servers refuse to run as root.
     *
     * @return the command prefix that runs a program as this user; empty if we are not root. {@code setpriv} execs the
     *     program, so our process handle is the server's.
     */
    List<String> giveToOrdinaryUser() throws IOException {
        if (!Programs.output("id", "-u").equals("0")) {
            return List.of();
        }
        for (String user : OTHER_USERS) {
            try {
                Files.setOwner(
                        path,
                        path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
                return List.of("setpriv", "--reuid=" + user, "--regid=65534", "--clear-groups");
            } catch (IOException _) {
                // There is no such user. Try the next one.
            }
        }
        throw new IOException("The server does not run as root, and there is none of the users " + OTHER_USERS);
    }

    void delete() throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
