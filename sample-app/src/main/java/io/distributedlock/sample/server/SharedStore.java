package io.distributedlock.sample.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store shared by all instances with the same data directory. The instance that holds the directory's file lock
 * runs the store, and the others connect to it. The operating system releases that lock when the process exits, even
 * after {@code kill -9}. Another instance then restarts the store, at the same address and with the same data.
 */
final class SharedStore implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SharedStore.class);
    private static final Duration START_TIME = Duration.ofSeconds(30);

    private final Path directory;
    private final Path detailsFile;
    private final FileChannel lockFile;
    private @Nullable StoreServer server;
    private volatile boolean closed;

    private SharedStore(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath().normalize());
        this.detailsFile = this.directory.resolve("store.properties");
        this.lockFile = FileChannel.open(
                this.directory.resolve("store.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Starts the store, or joins the running one. */
    static SharedStore open(Path directory, StoreKind wanted) {
        try {
            SharedStore store = new SharedStore(directory);
            try {
                if (store.isFirst()) {
                    store.start(wanted);
                } else {
                    store.standBy(store.running());
                }
                return store;
            } catch (IOException | RuntimeException e) {
                store.close();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isStartedHere() {
        return server != null;
    }

    /** Waits until the store accepts connections, and returns its details. */
    RunningStore running() throws IOException {
        if (!Await.within(START_TIME, () -> Files.exists(detailsFile) && acceptsConnections())) {
            throw new IOException(
                    "Another instance of the sample uses %s, but its lock store does not reply; stop that instance,"
                                    .formatted(directory)
                            + " or set sample.data-directory to another directory");
        }
        return RunningStore.read(detailsFile);
    }

    private boolean acceptsConnections() {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), RunningStore.read(detailsFile).port())) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private boolean isFirst() throws IOException {
        try {
            return lockFile.tryLock() != null;
        } catch (OverlappingFileLockException _) { // the same JVM
            return false;
        }
    }

    private void start(StoreKind kind) throws IOException {
        int port = kind.defaultPort();
        if (!areFree(kind, port)) {
            port = anyFreePort(kind);
            log.info("Port {} is in use by another program: taking port {}", kind.defaultPort(), port);
        }
        Files.deleteIfExists(detailsFile);
        run(kind, port);
    }

    private void run(StoreKind kind, int port) throws IOException {
        server = kind.newServer();
        String product = server.start(Files.createDirectories(directory.resolve(kind.backend())), port);
        new RunningStore(kind, product, port).write(detailsFile);
    }

    private void standBy(RunningStore joined) {
        Thread thread = new Thread(() -> takeOver(joined), "store-stand-by");
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits indefinitely until the instance that runs the store has exited, then takes over. */
    private void takeOver(RunningStore joined) {
        try {
            lockFile.lock(); // held for as long as this instance runs the store
            // The port of a killed instance's server is freed a moment later.
            Await.within(START_TIME, () -> areFree(joined.kind(), joined.port()));
            synchronized (this) {
                if (!closed) {
                    run(joined.kind(), joined.port());
                    log.info("The instance that ran {} has ended: this one runs it now", joined.product());
                }
            }
        } catch (OverlappingFileLockException _) { // the same JVM
            log.debug("The instance that runs the store is in this JVM, and ends with it");
        } catch (IOException e) {
            if (!closed) {
                log.error(
                        "{} has stopped, and this instance cannot start it: restart this instance",
                        joined.product(),
                        e);
            }
        }
    }

    private static boolean areFree(StoreKind kind, int firstPort) {
        return kind.ports(firstPort).allMatch(SharedStore::isFree);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    private static int anyFreePort(StoreKind kind) throws IOException {
        int port;
        do {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                port = socket.getLocalPort();
            }
        } while (!areFree(kind, port));
        return port;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (server != null) {
            server.close();
        }
        try {
            lockFile.close();
        } catch (IOException e) {
            log.debug("The lock file was not closed; it is when this JVM ends", e);
        }
    }
}
