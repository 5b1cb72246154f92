package io.distributedlock.faults;

import io.distributedlock.testserver.ZooKeeperServerExtension;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class ZooKeeperTwoProcessTests extends AbstractTwoProcessTests {

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Override
    String kind() {
        return "zookeeper";
    }

    @Override
    String address() {
        return zooKeeper.connectString();
    }

    @Override
    void stopServer() throws Exception {
        zooKeeper.stop();
    }

    @Override
    void startServer() throws Exception {
        zooKeeper.start();
    }
}
