package io.distributedlock.testserver;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A real ZooKeeper for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.any();
 * }</pre>
 *
 * <p>{@link #any()} uses the first that is available: the servers named by the environment variable
 * {@value #CONNECT_VARIABLE}, a server in this JVM by curator-test. With none, the tests are skipped with
 * a printed reason, and fail when the environment has {@code CI=true}. Tests that stop or restart the server need a
 * dedicated one: {@link #own()}.
 */
public final class ZooKeeperServerExtension extends ServerExtension {

    /** Names servers that are already running, for example {@code 127.0.0.1:2181}. */
    public static final String CONNECT_VARIABLE = "LOCK_TEST_ZOOKEEPER_CONNECT";

    /** Allows session timeouts as short as a second. */
    static final Map<String, Object> CONFIGURATION =
            Map.of("tickTime", "200", "minSessionTimeout", "400", "maxSessionTimeout", "60000");

    private final boolean mayBeShared;
    private @Nullable String connectString;
    private @Nullable String flavour;
    private @Nullable ZooKeeperCluster server;

    private ZooKeeperServerExtension(boolean mayBeShared) {
        this.mayBeShared = mayBeShared;
    }

    /**
     * Any real server, which may be shared with others and cannot be restarted.
     *
     * @return the extension, to be registered in a static field
     */
    public static ZooKeeperServerExtension any() {
        return new ZooKeeperServerExtension(true);
    }

    /**
     * A dedicated server in this JVM that can be stopped and started; it keeps its data.
     *
     * @return the extension, to be registered in a static field
     */
    public static ZooKeeperServerExtension own() {
        return new ZooKeeperServerExtension(false);
    }

    /**
     * Returns the connect string, which survives a restart.
     *
     * @return for example {@code 127.0.0.1:34567}
     */
    public String connectString() {
        return Objects.requireNonNull(
                connectString, "The ZooKeeper of a test exists between beforeAll and afterAll only");
    }

    /**
     * Describes the server for messages.
     *
     * @return for example {@code ZooKeeper 3.9.5 in this JVM at 127.0.0.1:34567}
     */
    @Override
    public String flavour() {
        return Objects.requireNonNull(flavour, "The ZooKeeper of a test exists between beforeAll and afterAll only");
    }

    /**
     * Starts the server again after {@link #stop()}, with the data it had.
     *
     * @throws Exception if it does not start
     */
    public void start() throws Exception {
        own("started").start();
    }

    /**
     * Stops the server. Sessions continue when it is back.
     *
     * @throws Exception if it does not stop
     */
    public void stop() throws Exception {
        ZooKeeperCluster dedicated = own("stopped");
        dedicated.members().forEach(dedicated::kill);
    }

    /**
     * Stops and starts the server.
     *
     * @throws Exception if that fails
     */
    public void restart() throws Exception {
        own("restarted").start();
    }

    @Override
    public void open() throws Exception {
        List<String> reasons = new ArrayList<>();
        if (!(mayBeShared && isNamed(reasons)) && !isInThisJvm(reasons)) {
            throw Unavailable.because("ZooKeeper", reasons);
        }
    }

    @Override
    public void close() throws Exception {
        // A retried test must not reuse the address of a stopped server.
        connectString = null;
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private boolean isNamed(List<String> reasons) {
        NamedServer.in(CONNECT_VARIABLE, reasons).ifPresent(named -> {
            connectString = named;
            flavour = "ZooKeeper named by " + CONNECT_VARIABLE;
        });
        return connectString != null;
    }

    private boolean isInThisJvm(List<String> reasons) throws Exception {
        try {
            ZooKeeperCluster started = new ZooKeeperCluster(ZooKeeperInstances.create(CONFIGURATION));
            server = started;
            started.start();
            connectString = started.connectString();
            flavour = "ZooKeeper in this JVM at " + connectString;
            return true;
        } catch (NoClassDefFoundError _) {
            reasons.add("curator-test is not on the class path");
            return false;
        }
    }

    private ZooKeeperCluster own(String done) {
        return Objects.requireNonNull(
                server, "This ZooKeeper is shared and cannot be " + done + ": register ZooKeeperServerExtension.own()");
    }
}
