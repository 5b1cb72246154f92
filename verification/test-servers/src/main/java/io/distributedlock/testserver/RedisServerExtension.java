package io.distributedlock.testserver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A real Redis for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final RedisServerExtension redis = RedisServerExtension.any();
 * }</pre>
 *
 * <p>{@link #any()} uses the first that is available: the server named by the environment variable
 * {@value #URL_VARIABLE}, {@code redis-server} on the PATH, the binary of embedded-redis. With none, the
 * tests are skipped with a printed reason, and fail when the environment has {@code CI=true}. Tests that stop, kill or
 * restart the server need a dedicated one: {@link #own()}.
 */
public final class RedisServerExtension extends ServerExtension {

    /** Names a server that is already running, for example {@code redis://127.0.0.1:6379/1}. */
    public static final String URL_VARIABLE = "LOCK_TEST_REDIS_URL";

    private final boolean mayBeShared;
    private final boolean mayBeOnPath;
    private final boolean mayBeEmbedded;
    private boolean durable;
    private Map<String, String> environment = Map.of();
    private @Nullable String uri;
    private @Nullable String flavour;
    private @Nullable RedisServerProcess process;

    private RedisServerExtension(boolean mayBeShared, boolean mayBeOnPath, boolean mayBeEmbedded) {
        this.mayBeShared = mayBeShared;
        this.mayBeOnPath = mayBeOnPath;
        this.mayBeEmbedded = mayBeEmbedded;
    }

    /**
     * Any real server, which may be shared with others and cannot be restarted.
     *
     * @return the extension, to be registered in a static field
     */
    public static RedisServerExtension any() {
        return new RedisServerExtension(true, true, true);
    }

    /**
     * A dedicated server that can be stopped and started: the one on the PATH, otherwise the embedded one.
     *
     * @return the extension, to be registered in a static field
     */
    public static RedisServerExtension own() {
        return new RedisServerExtension(false, true, true);
    }

    /**
     * A dedicated server that always uses {@code redis-server} on the PATH.
     *
     * @return the extension, to be registered in a static field
     */
    public static RedisServerExtension onPath() {
        return new RedisServerExtension(false, true, false);
    }

    /**
     * A dedicated server that always uses the binary of embedded-redis.
     *
     * @return the extension, to be registered in a static field
     */
    public static RedisServerExtension embedded() {
        return new RedisServerExtension(false, false, true);
    }

    /**
     * Makes a dedicated server keep its data across restarts. Otherwise a restart loses everything.
     *
     * @return this
     */
    public RedisServerExtension durable() {
        durable = true;
        return this;
    }

    /**
     * Starts a dedicated server with additional environment variables, for example to give it a different clock.
     *
     * @param variables the values by name
     * @return this
     */
    public RedisServerExtension environment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
        return this;
    }

    /**
     * Returns the server's URI, which survives a restart.
     *
     * @return for example {@code redis://127.0.0.1:34567}
     */
    public String uri() {
        return Objects.requireNonNull(uri, "The Redis of a test exists between beforeAll and afterAll only");
    }

    /**
     * Describes the server for messages.
     *
     * @return for example {@code Redis server v=7.0.15 on PATH at 127.0.0.1:34567}
     */
    @Override
    public String flavour() {
        return Objects.requireNonNull(flavour, "The Redis of a test exists between beforeAll and afterAll only");
    }

    /**
     * Starts the server again after {@link #stop()} or {@link #kill()}, unless it is running. Returns when it replies.
     */
    public void start() {
        own("started").start();
    }

    /** Shuts the server down cleanly, and waits until it has exited. */
    public void stop() {
        own("stopped").stop();
    }

    /** Kills the server, as in a crash, and waits until it has exited. */
    public void kill() {
        own("killed").send(Signal.KILL);
    }

    /** Pauses the server: connections stay open, and no request gets a reply. */
    public void pause() {
        own("paused").send(Signal.STOP);
    }

    /** Resumes a paused server. */
    public void resume() {
        own("resumed").send(Signal.CONT);
    }

    /** Stops and starts the server. */
    public void restart() {
        stop();
        start();
    }

    @Override
    public void open() throws IOException {
        List<String> reasons = new ArrayList<>();
        if (!(mayBeShared && isNamed(reasons)) && !isProcess(reasons)) {
            throw Unavailable.because("Redis", reasons);
        }
    }

    @Override
    public void close() throws Exception {
        // A retried test must not reuse the address of a stopped server.
        uri = null;
        if (process != null) {
            process.close();
            process = null;
        }
    }

    private boolean isNamed(List<String> reasons) {
        NamedServer.in(URL_VARIABLE, reasons).ifPresent(named -> {
            uri = named;
            flavour = "Redis named by " + URL_VARIABLE;
        });
        return uri != null;
    }

    private boolean isProcess(List<String> reasons) throws IOException {
        Optional<RedisBinary> binary = mayBeOnPath ? RedisBinary.onPath(reasons) : Optional.empty();
        if (binary.isEmpty() && mayBeEmbedded) {
            binary = RedisBinary.embedded(reasons);
        }
        if (binary.isEmpty()) {
            return false;
        }
        RedisServerProcess started = new RedisServerProcess(
                binary.get().file(), ServerPorts.reserve(), durable ? List.of("--appendonly", "yes") : List.of());
        process = started;
        started.environment(environment);
        started.start();
        uri = "redis://127.0.0.1:" + started.port();
        flavour = "%s %s at 127.0.0.1:%d"
                .formatted(binary.get().version(), binary.get().from(), started.port());
        return true;
    }

    private RedisServerProcess own(String done) {
        return Objects.requireNonNull(
                process, "This Redis is shared and cannot be " + done + ": register RedisServerExtension.own()");
    }
}
