package io.distributedlock.benchmarks.growth;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Received gRPC messages, keys and the used size of the database with its history, from {@code /metrics}. */
final class EtcdCounters implements Counters {

    private final URI metrics;

    EtcdCounters(String address) {
        metrics = URI.create("http://" + address + "/metrics");
    }

    @Override
    public long requests() throws IOException {
        return Counters.sum(statistics(), "grpc_server_msg_received_total\\S* ");
    }

    @Override
    public Contents contents() throws IOException {
        String all = statistics();
        return new Contents(
                Counters.sum(all, "etcd_debugging_mvcc_keys_total "),
                "keys",
                Counters.sum(all, "etcd_mvcc_db_total_size_in_use_in_bytes "));
    }

    private String statistics() throws IOException {
        try (InputStream text = metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
