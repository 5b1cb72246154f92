package io.distributedlock.testserver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.firebirdsql.gds.ng.FbConnectionProperties;
import org.firebirdsql.gds.ng.FbDatabase;
import org.firebirdsql.gds.ng.jna.FbEmbeddedDatabaseFactory;

/**
 * The engines of the plain SQL dialect that run inside the test's JVM. Derby and HSQLDB have read locks; Firebird has
 * row versions.
 */
public enum EmbeddedDatabase {
    DERBY,
    HSQLDB,
    SQLITE,
    FIREBIRD;

    /**
     * Creates an empty database. Its driver must be on the class path.
     *
     * @return the JDBC URL
     */
    public String create() {
        String name = "locks-" + UUID.randomUUID();
        return switch (this) {
            case DERBY -> {
                System.setProperty("derby.stream.error.file", file("derby.log").toString());
                yield "jdbc:derby:memory:" + name + ";create=true";
            }
            case HSQLDB -> "jdbc:hsqldb:mem:" + name + ";hsqldb.tx=locks";
            case SQLITE -> "jdbc:sqlite:" + file(name) + "?journal_mode=wal&synchronous=off";
            case FIREBIRD -> firebird(file(name));
        };
    }

    /**
     * The engine is a native library. The connection that creates the database stays open, because closing the last one
     * closes the file. Reopening it fails if another test is starting a process, which briefly inherits its lock.
     */
    private static String firebird(Path file) {
        try {
            FbConnectionProperties properties = new FbConnectionProperties();
            properties.setDatabaseName(file.toString());
            properties.setUser("sysdba");
            properties.setBooleanProperty("force_write", false);
            FbDatabase database = FbEmbeddedDatabaseFactory.getInstance().connect(properties);
            database.createDatabase();
            OPEN.add(database);
            return "jdbc:firebird:embedded:" + file + "?user=sysdba&encoding=UTF8";
        } catch (Exception | LinkageError e) {
            throw Unavailable.because("Firebird", List.of("install firebird3.0-server-core and libfbclient2: " + e));
        }
    }

    private static final List<FbDatabase> OPEN = new CopyOnWriteArrayList<>();

    private static Path file(String name) {
        try {
            return Files.createDirectories(Path.of("target", "databases"))
                    .resolve(name)
                    .toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
