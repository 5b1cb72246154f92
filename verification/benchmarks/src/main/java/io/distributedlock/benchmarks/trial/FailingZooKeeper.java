package io.distributedlock.benchmarks.trial;

import io.distributedlock.testserver.ZooKeeperServerExtension;

/** A single ZooKeeper server. */
final class FailingZooKeeper implements FailingStore {

    private final ZooKeeperServerExtension server = ZooKeeperServerExtension.own();

    FailingZooKeeper() throws Exception {
        server.open();
    }

    @Override
    public int port() {
        return Integer.parseInt(
                server.connectString().substring(server.connectString().indexOf(':') + 1));
    }

    @Override
    public void kill() throws Exception {
        server.stop();
    }

    @Override
    public void start() throws Exception {
        server.start();
    }

    @Override
    public void close() throws Exception {
        server.close();
    }
}
