package io.distributedlock.sample.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Independent servers on consecutive ports. */
record SeveralServers(List<RedisProcess> servers) implements StoreServer {

    @Override
    public String start(Path directory, int port) throws IOException {
        String product = "";
        for (int i = 0; i < servers.size(); i++) {
            Path own = Files.createDirectories(directory.resolve(String.valueOf(i + 1)));
            product = servers.get(i).start(own, port + i);
        }
        return servers.size() + " x " + product;
    }

    @Override
    public void close() {
        servers.forEach(RedisProcess::close);
    }
}
