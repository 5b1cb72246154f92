package io.distributedlock.zookeeper;

import io.distributedlock.testserver.MixedVersionTests;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import org.junit.jupiter.api.extension.RegisterExtension;

class ZooKeeperMixedVersionTests implements MixedVersionTests {

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Override
    public Class<?> process() {
        return MixedVersionProcess.class;
    }

    @Override
    public String[] store() {
        return new String[] {zooKeeper.connectString()};
    }
}
