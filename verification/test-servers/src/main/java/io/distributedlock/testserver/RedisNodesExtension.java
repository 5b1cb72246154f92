package io.distributedlock.testserver;

import java.io.IOException;
import java.util.List;

/** Several independent Redis servers. */
public final class RedisNodesExtension extends RedisGroup {

    private final int count;

    /**
     * Creates the servers, to be registered in a static field.
     *
     * @param count the number of servers
     */
    public RedisNodesExtension(int count) {
        this.count = count;
    }

    @Override
    String startAll(RedisBinary binary) throws IOException {
        for (int i = 0; i < count; i++) {
            start(binary, ServerPorts.reserve(), List.of());
        }
        return count + " servers at " + String.join(", ", uris());
    }
}
