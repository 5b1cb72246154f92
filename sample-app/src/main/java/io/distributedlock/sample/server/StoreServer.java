package io.distributedlock.sample.server;

import java.io.IOException;
import java.nio.file.Path;

/** A lock store server that does not outlive this JVM. */
interface StoreServer extends AutoCloseable {

    /**
     * Starts the server. Returns when it replies.
     *
     * @param directory the data directory; data from an earlier server is loaded
     * @param port the port on 127.0.0.1
     * @return a display name for the running server
     * @throws IOException if the server does not start
     */
    String start(Path directory, int port) throws IOException;

    @Override
    void close();
}
