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

/** A trial's setup: a store, and two instances that contend for the same locks, each through a separate proxy. */
final class Site implements AutoCloseable {

    /** The number of locks per adapter. */
    static final int LOCKS = 10;

    /**
     * The callers of an adapter in one instance.
     *
     * @param all the outcomes, by lock index
     * @param failure the first failure, or empty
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
            instance.awaitReply();
            for (Adapter adapter : adapters) {
                instance.request("prepare %s %d %s".formatted(adapter.name(), LOCKS, directory));
            }
        }
    }

    FailingStore store() {
        return store;
    }

    List<TcpProxy> links() {
        return links;
    }

    /** The instance that runs the holders. */
    Child first() {
        return instances.getFirst();
    }

    TcpProxy firstLink() {
        return links.getFirst();
    }

    /** The instance that runs the competing callers. */
    Child second() {
        return instances.get(1);
    }

    /** Returns the outcomes of an adapter's callers in an instance. */
    Visits visits(Child instance, Adapter adapter) throws IOException {
        String[] reply = instance.request("report " + adapter.name()).split(" ", 2);
        return new Visits(
                Arrays.stream(reply[0].split(",")).map(Visit::fromLine).toList(), reply[1]);
    }

    /** Returns the counters that the callers of one lock write. */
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
