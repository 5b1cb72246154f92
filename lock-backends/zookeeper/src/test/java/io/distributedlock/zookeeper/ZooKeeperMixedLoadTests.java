package io.distributedlock.zookeeper;

import io.distributedlock.testserver.MixedLoadTests;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("five processes would slow down the servers of other tests")
class ZooKeeperMixedLoadTests implements MixedLoadTests {

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Override
    public Class<?> process() {
        return MixedLoadProcess.class;
    }

    @Override
    public String[] store() {
        return new String[] {zooKeeper.connectString()};
    }

    @Override
    public int turns() {
        return 1_500; // each turn writes to the disk twice
    }
}
