package io.distributedlock.etcd;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockManagerContract;
import io.distributedlock.testserver.EtcdServerExtension;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("Locks in etcd")
class EtcdLockManagerContractTests extends LockManagerContract {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    @Override
    protected BackendFixture newFixture() throws Exception {
        return new EtcdFixture(etcd.urls().get(0));
    }
}
