package io.distributedlock.testserver;

import io.distributedlock.testreport.Journal;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Servers that JUnit starts and stops with a test class. Programs other than tests call {@link #open()} and
 * {@link #close()}.
 */
public abstract class ServerExtension implements BeforeAllCallback, AfterAllCallback, AutoCloseable {

    private int depth;

    /** Only this package may define subclasses. */
    ServerExtension() {}

    /**
     * Starts the servers. Returns when they reply.
     *
     * @throws Exception if there is no such server here, or it does not start
     */
    public abstract void open() throws Exception;

    /**
     * Describes the servers for messages.
     *
     * @return one line
     */
    public abstract String flavour();

    @Override
    @SuppressWarnings("SystemOut") // the test output must name the server
    public final void beforeAll(ExtensionContext context) throws Exception {
        // Nested classes inherit the extension, and JUnit calls it for each of them.
        if (depth++ == 0) {
            open();
            Journal.append(Journal.Event.SERVER, flavour(), "");
            System.out.println(context.getDisplayName() + " runs on " + flavour());
        }
    }

    @Override
    public final void afterAll(ExtensionContext context) throws Exception {
        if (--depth == 0) {
            close();
        }
    }
}
