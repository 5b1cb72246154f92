package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.util.ServiceUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ZooKeeperServerExtensionTests {

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Test
    void aDedicatedZooKeeperCanBeStoppedAndStarted() throws Exception {
        assertThat(Wire.ask(zooKeeper.connectString(), "srvr")).contains("Mode: standalone");

        zooKeeper.stop();
        assertThat(Wire.ask(zooKeeper.connectString(), "srvr")).contains("Exception");
        zooKeeper.start();

        assertThat(Wire.ask(zooKeeper.connectString(), "srvr")).contains("Mode: standalone");
        zooKeeper.restart();
        assertThat(Wire.ask(zooKeeper.connectString(), "srvr")).contains("Mode: standalone");
    }

    @Test
    void failingServerDoesNotEndTheJvm() throws Exception {
        zooKeeper.restart();

        ServiceUtils.requestSystemExit(2);

        assertThat(Wire.ask(zooKeeper.connectString(), "srvr")).contains("Mode: standalone");
    }
}
