package io.distributedlock.test;

import io.distributedlock.autoconfigure.ZooKeeperConnectionDetails;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Provides the address of a ZooKeeper container with {@code @ServiceConnection}. */
final class ZooKeeperContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, ZooKeeperConnectionDetails> {

    private static final int PORT = 2181;

    ZooKeeperContainerConnectionDetailsFactory() {
        super(List.of("zookeeper", "bitnami/zookeeper", "confluentinc/cp-zookeeper"));
    }

    @Override
    protected ZooKeeperConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements ZooKeeperConnectionDetails {

        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public String connectString() {
            return getContainer().getHost() + ":" + getContainer().getMappedPort(PORT);
        }
    }
}
