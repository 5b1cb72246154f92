package io.distributedlock.zookeeper;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockManagerContract;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("timing")
@Execution(ExecutionMode.CONCURRENT)
class ZooKeeperLockManagerContractTests extends LockManagerContract {

    private static LocalZooKeeper server;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 2000).start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @Override
    protected BackendFixture newFixture() throws Exception {
        return new ZooKeeperFixture(server) {

            // These names are locked sequentially, each with several disk writes.
            @Override
            public int manyNames() {
                return 500;
            }
        };
    }
}
