package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A real MongoDB for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MongoDbServerExtension mongoDb = MongoDbServerExtension.any();
 * }</pre>
 *
 * <p>{@link #any()} uses the first that is available: the server named by the environment variable
 * {@value #URL_VARIABLE}, {@code mongod} on the PATH. With none, the tests are skipped with a printed
 * reason, or fail if the environment has {@code CI=true}. Tests that kill or configure servers need a dedicated
 * {@linkplain #replicaSet replica set}, which may have a single member.
 */
public final class MongoDbServerExtension extends ServerExtension {

    /** Names a server that is already running, for example {@code mongodb://127.0.0.1:27017}. */
    public static final String URL_VARIABLE = "LOCK_TEST_MONGODB_URL";

    private static final Pattern VERSION = Pattern.compile("db version v(\\S+)");

    /** A replica set size that stands for a sharded cluster. */
    private static final int SHARDED = -1;

    private final boolean mayBeShared;
    private final int size;
    private final List<String> options;
    private List<MongoDbProcess> members = List.of();
    private @Nullable String url;
    private @Nullable String flavour;

    private MongoDbServerExtension(boolean mayBeShared, int size, String... options) {
        this.mayBeShared = mayBeShared;
        this.size = size;
        this.options = List.of(options);
    }

    /**
     * Any real server, which may be shared with others and cannot be killed.
     *
     * @return the extension, to be registered in a static field
     */
    public static MongoDbServerExtension any() {
        return new MongoDbServerExtension(true, 1);
    }

    /**
     * A dedicated replica set whose members can be killed, paused and restarted. They keep their data.
     *
     * @param size how many members; three survive the loss of one
     * @return the extension, to be registered in a static field
     */
    public static MongoDbServerExtension replicaSet(int size) {
        return new MongoDbServerExtension(false, size);
    }

    /**
     * A dedicated standalone server.
     *
     * @param options options for {@code mongod}, such as {@code --auth}
     * @return the extension, to be registered in a static field
     */
    public static MongoDbServerExtension standalone(String... options) {
        return new MongoDbServerExtension(false, 0, options);
    }

    /**
     * A dedicated sharded cluster with one shard. Needs {@code mongos} in the directory of {@code mongod}.
     *
     * @return the extension, to be registered in a static field
     */
    public static MongoDbServerExtension sharded() {
        return new MongoDbServerExtension(false, SHARDED);
    }

    /**
     * Returns the URL of the server or its replica set, which survives a restart.
     *
     * @return for example {@code mongodb://127.0.0.1:34567/?replicaSet=test}
     */
    public String url() {
        return known(url);
    }

    @Override
    public String flavour() {
        return known(flavour);
    }

    /**
     * Returns the members' addresses.
     *
     * @return for example {@code 127.0.0.1:34567}
     */
    public List<String> addresses() {
        return members.stream().map(MongoDbProcess::address).toList();
    }

    /**
     * Restarts a member after {@link #kill}, unless it is running. Returns when it accepts connections.
     *
     * @param member its index in {@link #addresses()}
     */
    public void start(int member) {
        own(member).start();
    }

    /**
     * Kills a member, as in a crash, and waits until it has exited.
     *
     * @param member its index in {@link #addresses()}
     */
    public void kill(int member) {
        own(member).send(Signal.KILL);
    }

    /**
     * Pauses a member: connections stay open, and no request gets a reply.
     *
     * @param member its index in {@link #addresses()}
     */
    public void pause(int member) {
        own(member).send(Signal.STOP);
    }

    /**
     * Resumes a paused member.
     *
     * @param member its index in {@link #addresses()}
     */
    public void resume(int member) {
        own(member).send(Signal.CONT);
    }

    private MongoDbProcess own(int member) {
        if (members.isEmpty()) {
            throw new IllegalStateException(
                    "This MongoDB is not dedicated: register MongoDbServerExtension.replicaSet(1)");
        }
        return members.get(member);
    }

    private static String known(@Nullable String value) {
        return Objects.requireNonNull(value, "The MongoDB of a test exists between beforeAll and afterAll only");
    }

    @Override
    public void open() throws IOException {
        List<String> reasons = new ArrayList<>();
        if (!(mayBeShared && isNamed(reasons))) {
            start(onPath(reasons).orElseThrow(() -> Unavailable.because("MongoDB", reasons)));
        }
    }

    private boolean isNamed(List<String> reasons) {
        NamedServer.in(URL_VARIABLE, reasons).ifPresent(named -> {
            url = named;
            flavour = "MongoDB named by " + URL_VARIABLE;
        });
        return url != null;
    }

    /** Skips or fails a test whose application starts {@code mongod} itself, if there is none. */
    public static void requireOnPath() {
        List<String> reasons = new ArrayList<>();
        if (onPath(reasons).isEmpty()) {
            throw Unavailable.because("MongoDB", reasons);
        }
    }

    private static Optional<Path> onPath(List<String> reasons) {
        Optional<Path> found = Programs.directories()
                .map(directory -> directory.resolve("mongod"))
                .filter(Files::isExecutable)
                .findFirst();
        if (found.isEmpty()) {
            reasons.add("no mongod on PATH");
        }
        return found;
    }

    private void start(Path binary) throws IOException {
        if (size > 0) {
            members = MongoDbProcess.startReplicaSet(binary, size);
            url = "mongodb://" + String.join(",", addresses()) + "/?replicaSet=" + MongoDbProcess.REPLICA_SET;
        } else {
            members = size == SHARDED
                    ? MongoDbProcess.startSharded(binary)
                    : List.of(MongoDbProcess.start(binary, options));
            url = "mongodb://" + members.getFirst().address();
        }
        flavour = "mongod %s on PATH at %s".formatted(Programs.version(binary, VERSION), url);
    }

    @Override
    public void close() throws Exception {
        url = null;
        flavour = null;
        for (MongoDbProcess member : members) {
            member.close();
        }
        members = List.of();
    }
}
