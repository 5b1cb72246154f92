package io.distributedlock.faults;

import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class ZooKeeperPausedHolderTests extends AbstractPausedHolderTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Override
    String database() {
        return postgres.url();
    }

    @Override
    List<String> store() {
        return List.of(
                "--lock.backend=zookeeper",
                "--lock.zookeeper.connect-string=" + zooKeeper.connectString(),
                "--lock.zookeeper.session-timeout=" + lease().toMillis() + "ms");
    }

    @Override
    Duration lease() {
        return Duration.ofSeconds(4);
    }
}
