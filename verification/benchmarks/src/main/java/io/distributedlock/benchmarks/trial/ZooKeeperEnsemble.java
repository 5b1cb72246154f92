package io.distributedlock.benchmarks.trial;

import io.distributedlock.testserver.TcpProxy;
import io.distributedlock.testserver.ZooKeeperEnsembleExtension;
import java.util.List;

/** An ensemble of three ZooKeeper servers. */
final class ZooKeeperEnsemble implements FailingStore {

    private final ZooKeeperEnsembleExtension servers = new ZooKeeperEnsembleExtension(3);

    ZooKeeperEnsemble() throws Exception {
        servers.open();
    }

    @Override
    public int port() {
        String address = servers.connectString().split(",", -1)[0];
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    @Override
    public String address(TcpProxy link) {
        return servers.connectString();
    }

    @Override
    public void kill() throws Exception {
        servers.kill(0);
    }

    @Override
    public void start() throws Exception {
        servers.start(0);
    }

    @Override
    public void failOver(List<TcpProxy> links) throws Exception {
        servers.kill(servers.leader().orElseThrow());
    }

    @Override
    public void close() throws Exception {
        servers.close();
    }
}
