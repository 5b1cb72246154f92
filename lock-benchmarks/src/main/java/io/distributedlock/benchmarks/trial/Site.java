package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.child.Child;
import io.distributedlock.benchmarks.child.Visit;
import io.distributedlock.benchmarks.measure.Ledger;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A store, and two instances that want the same locks, each behind a separate link. */
final class Site implements AutoCloseable {

    /** Of each adapter. */
    static final int LOCKS = 10;

    /**
     * The callers of an adapter in one instance.
     *
     * @param all by the number of their lock
     * @param failure the first one, or empty
     */
    record Visits(List<Visit> all, String failure) {}

    private final List<Adapter> adapters;
    private final FailingStore store;
    private final List<TcpProxy> links = new ArrayList<>();
    private final List<Child> instances = new ArrayList<>();
    private final Path directory = Files.createTempDirectory("trial-");

    Site(FailingStore store, List<Adapter> adapters) throws IOException {
        this.store = store;
        this.adapters = adapters;
        for (int i = 0; i < 2; i++) {
            TcpProxy link = new TcpProxy(store.port());
            links.add(link);
            Map<String, String> addresses = new HashMap<>();
            adapters.forEach(adapter -> addresses.put(adapter.name(), store.address(link)));
            instances.add(new Child(addresses));
        }
    }

    /** Opens and warms all clients. */
    void prepare() throws IOException {
        for (Child instance : instances) {
            instance.answer();
            for (Adapter adapter : adapters) {
                instance.ask("prepare %s %d %s".formatted(adapter.name(), LOCKS, directory));
            }
        }
    }

    FailingStore store() {
        return store;
    }

    List<TcpProxy> links() {
        return links;
    }

    /** That of the holders. */
    Child first() {
        return instances.get(0);
    }

    TcpProxy firstLink() {
        return links.get(0);
    }

    /** That of the callers who want the same locks. */
    Child second() {
        return instances.get(1);
    }

    /** What happened to the callers of an adapter in an instance. */
    Visits visits(Child instance, Adapter adapter) throws IOException {
        String[] answer = instance.ask("report " + adapter.name()).split(" ", 2);
        return new Visits(
                Arrays.stream(answer[0].split(",")).map(Visit::fromLine).toList(), answer[1]);
    }

    /** What the callers of one lock have written. */
    Ledger ledger(Adapter adapter, int lock) throws IOException {
        return new Ledger(directory.resolve(adapter.name() + "-" + lock));
    }

    @Override
    public void close() throws Exception {
        instances.forEach(Child::close);
        for (TcpProxy link : links) {
            link.close();
        }
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
        store.close();
    }
}
