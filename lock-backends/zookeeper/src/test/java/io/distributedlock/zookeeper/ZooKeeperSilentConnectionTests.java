package io.distributedlock.zookeeper;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.SilentConnectionTests;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.net.URI;
import org.junit.jupiter.api.extension.RegisterExtension;

class ZooKeeperSilentConnectionTests extends SilentConnectionTests {

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Override
    protected int port() {
        return URI.create("zk://" + zooKeeper.connectString()).getPort();
    }

    @Override
    protected LockBackend backend(String address, String namespace) {
        return new ZooKeeperLockBackend(ZooKeeperSettings.of(address, namespace));
    }
}
