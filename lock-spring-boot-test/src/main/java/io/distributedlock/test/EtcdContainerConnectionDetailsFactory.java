package io.distributedlock.test;

import io.distributedlock.autoconfigure.EtcdConnectionDetails;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Provides the address of an etcd container with {@code @ServiceConnection}. */
final class EtcdContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, EtcdConnectionDetails> {

    private static final int PORT = 2379;

    EtcdContainerConnectionDetailsFactory() {
        super(List.of("etcd", "bitnami/etcd", "coreos/etcd", "etcd-development/etcd"));
    }

    @Override
    protected EtcdConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements EtcdConnectionDetails {

        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public List<String> endpoints() {
            return List.of(
                    "http://" + getContainer().getHost() + ":" + getContainer().getMappedPort(PORT));
        }
    }
}
