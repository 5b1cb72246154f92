package io.distributedlock.testserver;

import java.io.IOException;
import java.util.List;

/**
 * A real MySQL for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MySqlServerExtension mySql = MySqlServerExtension.any();
 * }</pre>
 *
 * <p>It uses the first that is available: the database named by the environment variable {@value #URL_VARIABLE},
 * {@code mysqld} on the PATH, if that is not a MariaDB. With none, the tests are skipped with a printed
 * reason, and fail when the environment has {@code CI=true}.
 */
public final class MySqlServerExtension extends DatabaseServerExtension {

    /** Names a database that is already running: {@code jdbc:mysql://127.0.0.1/test?user=test&password=test}. */
    public static final String URL_VARIABLE = "LOCK_TEST_MYSQL_URL";

    private static final String URL = "jdbc:mysql://%s/test?user=root";

    private final boolean own;

    private MySqlServerExtension(boolean own) {
        super("MySQL");
        this.own = own;
    }

    /**
     * Any real server, which may be shared with others.
     *
     * @return the extension, to be registered in a static field
     */
    public static MySqlServerExtension any() {
        return new MySqlServerExtension(false);
    }

    /**
     * A dedicated server, started from the binaries on the PATH. It can be killed and restarted.
     *
     * @return the extension, to be registered in a static field
     */
    public static MySqlServerExtension own() {
        return new MySqlServerExtension(true);
    }

    @Override
    boolean isFound(List<String> reasons) throws IOException {
        return (!own && isNamed(URL_VARIABLE, reasons)) || isProcess(MySqlBinary.onPath(reasons), URL, reasons);
    }
}
