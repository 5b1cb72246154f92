package io.distributedlock.mongodb;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockManagerContract;
import io.distributedlock.testserver.MongoDbServerExtension;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("Locks in MongoDB")
class MongoLockManagerContractTests extends LockManagerContract {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.any();

    @Override
    protected BackendFixture newFixture() throws Exception {
        return new MongoFixture(mongoDb.url());
    }
}
