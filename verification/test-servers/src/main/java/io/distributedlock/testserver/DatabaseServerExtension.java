package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A real database for the tests of a class. */
public abstract class DatabaseServerExtension extends ServerExtension {

    private final String product;
    private @Nullable String url;
    private @Nullable String flavour;
    private @Nullable AutoCloseable server;
    private @Nullable DatabaseProcess process;

    DatabaseServerExtension(String product) {
        this.product = product;
    }

    /**
     * Returns the JDBC URL of the database, with user and password.
     *
     * @return the URL
     */
    public final String url() {
        return known(url);
    }

    /**
     * Describes the server for messages.
     *
     * @return for example {@code postgres 15.18 on PATH at 127.0.0.1:34567}
     */
    @Override
    public final String flavour() {
        return known(flavour);
    }

    /** Kills a dedicated server, as in a crash, and waits until it has exited. */
    public final void kill() {
        own().kill();
    }

    /**
     * Restarts a dedicated server after {@link #kill()}, with its data. Returns when it accepts connections.
     *
     * @throws IOException if it does not start
     */
    public final void start() throws IOException {
        own().start();
    }

    private DatabaseProcess own() {
        return Objects.requireNonNull(process, "Only a server that the test has started can be restarted: use own()");
    }

    @Override
    public final void open() throws IOException {
        List<String> reasons = new ArrayList<>();
        if (!isFound(reasons)) {
            throw Unavailable.because(product, reasons);
        }
    }

    @Override
    public final void close() throws Exception {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Tries each kind of server in turn, and collects the reasons why one is missing. */
    abstract boolean isFound(List<String> reasons) throws IOException;

    final boolean isNamed(String variable, List<String> reasons) {
        Optional<String> named = NamedServer.in(variable, reasons);
        named.ifPresent(there -> {
            url = there;
            flavour = product + " named by " + variable;
        });
        return named.isPresent();
    }

    final boolean isProcess(Optional<? extends DatabaseBinary> binary, String urlOfAddress, List<String> reasons)
            throws IOException {
        if (binary.isEmpty()) {
            return false;
        }
        Path program = binary.get().server();
        try {
            DatabaseProcess started = binary.get().start();
            process = started;
            String what = "%s %s on PATH"
                    .formatted(program.getFileName(), binary.get().version());
            found(started::close, urlOfAddress, started.address(), what);
            return true;
        } catch (IOException e) {
            reasons.add(program + " could not be started: " + e.getMessage());
            return false;
        }
    }

    final void found(AutoCloseable closeable, String urlOfAddress, String address, String what) {
        server = closeable;
        url = urlOfAddress.formatted(address);
        flavour = what + " at " + address;
    }

    private String known(@Nullable String value) {
        return Objects.requireNonNull(
                value, "The %s of a test exists between beforeAll and afterAll only".formatted(product));
    }
}
