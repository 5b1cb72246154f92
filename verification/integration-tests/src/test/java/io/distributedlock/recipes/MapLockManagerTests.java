package io.distributedlock.recipes;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockManagerContract;
import org.junit.jupiter.api.Tag;

@Tag("stores")
class MapLockManagerTests extends LockManagerContract {

    @Override
    protected BackendFixture newFixture() {
        return new MapFixture();
    }
}
