package io.distributedlock.redis;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockManagerContract;
import io.distributedlock.testserver.RedisServerExtension;
import java.io.IOException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("stores")
@Execution(ExecutionMode.CONCURRENT)
@DisplayName("The engine over the embedded Redis 6.2")
class EmbeddedRedisEngineContractTests extends LockManagerContract {

    @RegisterExtension
    static final RedisServerExtension SERVER = RedisServerExtension.embedded();

    @Override
    protected BackendFixture newFixture() throws IOException {
        return new RedisFixture(SERVER.uri());
    }
}
