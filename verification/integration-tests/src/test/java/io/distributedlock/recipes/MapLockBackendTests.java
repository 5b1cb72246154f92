package io.distributedlock.recipes;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockBackendContract;
import org.junit.jupiter.api.Tag;

@Tag("stores")
class MapLockBackendTests extends LockBackendContract {

    @Override
    protected BackendFixture newFixture() {
        return new MapFixture();
    }
}
