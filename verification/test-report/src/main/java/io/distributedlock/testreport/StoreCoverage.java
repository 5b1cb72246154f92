package io.distributedlock.testreport;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What the fast tests leave out for each store, and what the slow tests need. */
enum StoreCoverage {
    REDIS(
            "Redis",
            "redis",
            "no server",
            "the engine's contract, crashes, replicas, Sentinel, Cluster, quorum",
            "redis-server"),
    ZOOKEEPER("ZooKeeper", "zookeeper", "a server in the tests' JVM", "the engine's contract, crashes, ensembles", ""),
    ETCD("etcd", "etcd", "no server", "the contract, crashes, clusters", "etcd"),
    MONGODB("MongoDB", "mongodb", "no server", "the contract, crashes, replica sets", "mongod"),
    SQL("SQL", "jdbc", "H2", "PostgreSQL, MySQL, MariaDB", "postgres, pgbouncer, mysqld, mariadbd");

    private final String title;
    private final String directory;
    private final String withoutServer;
    private final String untested;
    private final String programs;

    StoreCoverage(String title, String directory, String withoutServer, String untested, String programs) {
        this.title = title;
        this.directory = directory;
        this.withoutServer = withoutServer;
        this.untested = untested;
        this.programs = programs;
    }

    /** Returns empty if the store's module was not part of the build. */
    Optional<String> line(List<Entry> journal) {
        List<Entry> own = journal.stream()
                .filter(entry -> entry.module().equals("lock-" + directory))
                .toList();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        String servers = own.stream()
                .filter(entry -> entry.event() == Event.SERVER)
                .map(entry -> entry.subject().replaceFirst(" at .*", ""))
                .distinct()
                .collect(Collectors.joining(", "));
        return Optional.of(("%s: ran on %s. Not tested: %s. To test that%s:"
                        + " ./mvnw verify \"-Pfaults,stores,topologies,timing\" -am -pl lock-backends/%s")
                .formatted(
                        title,
                        servers.isEmpty() ? withoutServer : servers,
                        untested,
                        programs.isEmpty() ? "" : ", with " + programs + " on the PATH",
                        directory));
    }
}
