package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A real etcd for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final EtcdServerExtension etcd = EtcdServerExtension.any();
 * }</pre>
 *
 * <p>{@link #any()} uses the server named by the environment variable {@value #URL_VARIABLE}, else {@code etcd} on the
 * PATH. With neither, the tests are skipped with a printed reason, or fail if the environment has {@code CI=true}.
 * Tests that kill or pause servers need a dedicated {@linkplain #cluster cluster}, which may have a single member.
 */
public final class EtcdServerExtension extends ServerExtension {

    /** Names a server that is already running, for example {@code http://127.0.0.1:2379}. */
    public static final String URL_VARIABLE = "LOCK_TEST_ETCD_URL";

    private static final Pattern VERSION = Pattern.compile("etcd Version: (\\S+)");

    private final boolean mayBeShared;
    private final int size;
    private List<EtcdProcess> members = List.of();
    private List<String> urls = List.of();
    private @Nullable String flavour;

    private EtcdServerExtension(boolean mayBeShared, int size) {
        this.mayBeShared = mayBeShared;
        this.size = size;
    }

    /**
     * Any real server, which may be shared with others and cannot be killed.
     *
     * @return the extension, to be registered in a static field
     */
    public static EtcdServerExtension any() {
        return new EtcdServerExtension(true, 1);
    }

    /**
     * A dedicated cluster whose members can be killed, paused and restarted. They keep their data.
     *
     * @param size how many members; three survive the loss of one
     * @return the extension, to be registered in a static field
     */
    public static EtcdServerExtension cluster(int size) {
        return new EtcdServerExtension(false, size);
    }

    /**
     * Returns the members' URLs, which survive a restart.
     *
     * @return for example {@code http://127.0.0.1:34567}
     */
    public List<String> urls() {
        flavour();
        return urls;
    }

    /**
     * Describes the server for messages.
     *
     * @return for example {@code etcd 3.4.23 on PATH at http://127.0.0.1:34567}
     */
    @Override
    public String flavour() {
        return Objects.requireNonNull(flavour, "The etcd of a test exists between beforeAll and afterAll only");
    }

    /**
     * Restarts a member after {@link #kill}, unless it is running. Returns when it replies.
     *
     * @param member its index in {@link #urls()}
     */
    public void start(int member) {
        own(member).start();
    }

    /**
     * Kills a member, as in a crash, and waits until it has exited.
     *
     * @param member its index in {@link #urls()}
     */
    public void kill(int member) {
        own(member).send(Signal.KILL);
    }

    /**
     * Pauses a member: connections stay open, and no request gets a reply.
     *
     * @param member its index in {@link #urls()}
     */
    public void pause(int member) {
        own(member).send(Signal.STOP);
    }

    /**
     * Resumes a paused member.
     *
     * @param member its index in {@link #urls()}
     */
    public void resume(int member) {
        own(member).send(Signal.CONT);
    }

    /**
     * Finds the leader. All members must be running.
     *
     * @return its index in {@link #urls()}; empty during an election
     * @throws IOException if a member does not reply
     */
    public OptionalInt leader() throws IOException {
        for (int member = 0; member < size; member++) {
            if (own(member).isLeader()) {
                return OptionalInt.of(member);
            }
        }
        return OptionalInt.empty();
    }

    private EtcdProcess own(int member) {
        if (members.isEmpty()) {
            throw new IllegalStateException("This etcd is not dedicated: register EtcdServerExtension.cluster(1)");
        }
        return members.get(member);
    }

    @Override
    public void open() throws IOException {
        List<String> reasons = new ArrayList<>();
        Optional<String> named = mayBeShared ? NamedServer.in(URL_VARIABLE, reasons) : Optional.empty();
        if (named.isPresent()) {
            urls = List.of(named.get());
            flavour = "etcd named by " + URL_VARIABLE;
        } else {
            start(onPath(reasons).orElseThrow(() -> Unavailable.because("etcd", reasons)));
        }
    }

    private static Optional<Path> onPath(List<String> reasons) {
        Optional<Path> found = Programs.directories()
                .map(directory -> directory.resolve("etcd"))
                .filter(Files::isExecutable)
                .findFirst();
        if (found.isEmpty()) {
            reasons.add("no etcd on PATH");
        }
        return found;
    }

    private void start(Path binary) throws IOException {
        members = EtcdProcess.startCluster(binary, size);
        urls = members.stream().map(EtcdProcess::url).toList();
        flavour = "etcd %s on PATH at %s".formatted(Programs.version(binary, VERSION), String.join(", ", urls));
    }

    @Override
    public void close() throws IOException {
        flavour = null;
        for (EtcdProcess member : members) {
            member.close();
        }
        members = List.of();
    }
}
