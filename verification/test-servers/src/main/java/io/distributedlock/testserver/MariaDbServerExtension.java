package io.distributedlock.testserver;

import java.io.IOException;
import java.util.List;

/**
 * A real MariaDB for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();
 * }</pre>
 *
 * <p>It uses the first that is available: the database named by the environment variable {@value #URL_VARIABLE},
 * {@code mariadb-install-db} and {@code mariadbd} on the PATH or where packages put them. With none, the
 * tests are skipped with a printed reason, and fail when the environment has {@code CI=true}.
 */
public final class MariaDbServerExtension extends DatabaseServerExtension {

    /** Names a database that is already running: {@code jdbc:mariadb://127.0.0.1/test?user=test&password=test}. */
    public static final String URL_VARIABLE = "LOCK_TEST_MARIADB_URL";

    private static final String URL = "jdbc:mariadb://%s/test?user=root";

    private final boolean own;

    private MariaDbServerExtension(boolean own) {
        super("MariaDB");
        this.own = own;
    }

    /**
     * Any real server, which may be shared with others.
     *
     * @return the extension, to be registered in a static field
     */
    public static MariaDbServerExtension any() {
        return new MariaDbServerExtension(false);
    }

    /**
     * A dedicated server, started from the binaries on the PATH. It can be killed and restarted.
     *
     * @return the extension, to be registered in a static field
     */
    public static MariaDbServerExtension own() {
        return new MariaDbServerExtension(true);
    }

    @Override
    boolean isFound(List<String> reasons) throws IOException {
        return (!own && isNamed(URL_VARIABLE, reasons)) || isProcess(MariaDbBinary.onPath(reasons), URL, reasons);
    }
}
