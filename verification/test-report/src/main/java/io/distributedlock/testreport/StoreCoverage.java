package io.distributedlock.testreport;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the fast tests leave out for each store, and what the slow tests need. */
enum StoreCoverage {
    REDIS("Redis", "redis", "no server", "the engine's contract, crashes, replicas, Sentinel, Cluster, quorum"),
    ZOOKEEPER("ZooKeeper", "zookeeper", "a server in the tests' JVM", "the engine's contract, crashes, ensembles"),
    ETCD("etcd", "etcd", "no server", "the contract, crashes, clusters"),
    MONGODB("MongoDB", "mongodb", "no server", "the contract, crashes, replica sets"),
    SQL("SQL", "jdbc", "H2", "PostgreSQL, MySQL, MariaDB");

    private static final String ROW = "%-10s %-32s %s";

    private final String title;
    private final String directory;
    private final String withoutServer;
    private final String untested;

    StoreCoverage(String title, String directory, String withoutServer, String untested) {
        this.title = title;
        this.directory = directory;
        this.withoutServer = withoutServer;
        this.untested = untested;
    }

    /** Returns the store that a module tests, or else the module's own name, given as its directory or artifact. */
    static String storeOf(String module) {
        String name = module.replaceFirst("^lock-", "");
        return Stream.of(values())
                .filter(store -> store.directory.equals(name))
                .map(store -> store.title)
                .findFirst()
                .orElse(name.equals("core") || name.equals("testkit") ? "In memory" : name);
    }

    /** Returns a table of the stores whose modules were part of the build, and the command that tests the rest. */
    static List<String> table(List<Entry> journal) {
        List<String> rows =
                Stream.of(values()).flatMap(store -> store.row(journal)).toList();
        if (rows.isEmpty()) {
            return rows;
        }
        List<String> lines = new ArrayList<>(List.of("", ROW.formatted("Store", "Tested on", "Not tested")));
        lines.addAll(rows);
        lines.add(
                "To test the rest, put redis-server, etcd, mongod, postgres, pgbouncer, pgpool, mysqld and mariadbd on the PATH:");
        lines.add("  ./mvnw verify \"-Dgroups=faults,stores,topologies,timing\"");
        return List.copyOf(lines);
    }

    private Stream<String> row(List<Entry> journal) {
        List<Entry> own = journal.stream()
                .filter(entry -> entry.module().equals("lock-" + directory))
                .toList();
        String servers = own.stream()
                .filter(entry -> entry.event() == Event.SERVER)
                .map(entry -> entry.subject().replaceFirst(" at .*", ""))
                .distinct()
                .collect(Collectors.joining(", "));
        return own.isEmpty()
                ? Stream.empty()
                : Stream.of(ROW.formatted(title, servers.isEmpty() ? withoutServer : servers, untested));
    }
}
