package io.distributedlock.jdbc;

import java.sql.SQLException;
import org.h2.tools.Server;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An H2 server in this JVM, for tests that connect over TCP. */
final class H2ServerExtension implements BeforeAllCallback, AfterAllCallback {

    private Server server;

    @Override
    public void beforeAll(ExtensionContext context) throws SQLException {
        server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        server.stop();
    }

    /** Returns the URL of an in-memory database, which is created on first use. */
    String url(String database) {
        return "jdbc:h2:tcp://127.0.0.1:%d/mem:%s;DB_CLOSE_DELAY=-1".formatted(server.getPort(), database);
    }
}
