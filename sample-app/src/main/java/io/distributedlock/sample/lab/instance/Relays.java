package io.distributedlock.sample.lab.instance;

import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The network between one instance and a store of one or more servers. */
record Relays(List<Relay> all) implements Network {

    private static final String LOOPBACK = "127.0.0.1";

    /** @param servers the servers' addresses, with or without a scheme */
    static Relays to(List<String> servers) throws IOException {
        List<Relay> relays = new ArrayList<>();
        for (String server : servers) {
            URI uri = URI.create(server.contains("://") ? server : "store://" + server);
            relays.add(new Relay(uri.getHost(), uri.getPort()));
        }
        return new Relays(relays);
    }

    /** Returns the addresses that the client connects to. */
    List<String> addresses(String scheme) {
        return all.stream().map(relay -> scheme + LOOPBACK + ":" + relay.port()).toList();
    }

    /** Returns the Redis URIs that the client connects to, with all other settings of the original URIs. */
    List<RedisURI> redis(List<String> servers) {
        return IntStream.range(0, all.size())
                .mapToObj(i -> {
                    RedisURI uri = RedisURI.create(servers.get(i));
                    uri.setHost(LOOPBACK);
                    uri.setPort(all.get(i).port());
                    return uri;
                })
                .toList();
    }

    @Override
    public void cut(boolean cut) {
        all.forEach(relay -> relay.cut(cut));
    }

    @Override
    public boolean isCut() {
        return all.getFirst().isCut();
    }

    @Override
    public void close() {
        all.forEach(Relay::close);
    }
}
