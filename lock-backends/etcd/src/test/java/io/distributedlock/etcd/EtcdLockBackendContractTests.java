package io.distributedlock.etcd;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockBackendContract;
import io.distributedlock.testserver.EtcdServerExtension;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("The etcd backend")
class EtcdLockBackendContractTests extends LockBackendContract {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    @Override
    protected BackendFixture newFixture() throws Exception {
        return new EtcdFixture(etcd.urls().get(0));
    }
}
