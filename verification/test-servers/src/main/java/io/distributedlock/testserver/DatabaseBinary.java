package io.distributedlock.testserver;

import java.io.IOException;
import java.nio.file.Path;

/** The binaries of a database that is installed on this machine. */
interface DatabaseBinary {

    /** Returns the server program. */
    Path server();

    /** Returns the version for messages. */
    String version() throws IOException;

    /** Starts a new server. Returns when it accepts connections. */
    DatabaseProcess start() throws IOException;
}
