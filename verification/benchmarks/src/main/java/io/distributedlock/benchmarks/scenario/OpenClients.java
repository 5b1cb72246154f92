package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.LockClient;
import java.util.ArrayList;
import java.util.List;

/** A scenario's clients, which stay open for all its rounds. */
final class OpenClients implements AutoCloseable {

    private final Bench bench;
    private final List<LockClient> open = new ArrayList<>();

    OpenClients(Bench bench) {
        this.bench = bench;
    }

    LockClient of(Adapter adapter) throws Exception {
        LockClient client = bench.open(adapter);
        open.add(client);
        return client;
    }

    @Override
    public void close() {
        open.forEach(LockClient::close);
    }
}
