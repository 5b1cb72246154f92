package io.distributedlock.autoconfigure;

import java.util.List;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The address of etcd. A bean of this type, for instance in a test that starts a server, takes precedence over
 * {@code lock.etcd.endpoints}.
 */
public interface EtcdConnectionDetails extends ConnectionDetails {

    /**
     * Returns the members of the cluster.
     *
     * @return one URL per member, such as {@code http://etcd1:2379}
     */
    List<String> endpoints();
}
