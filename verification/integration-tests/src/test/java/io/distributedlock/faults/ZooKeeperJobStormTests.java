package io.distributedlock.faults;

import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class ZooKeeperJobStormTests extends AbstractJobStormTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @RegisterExtension
    static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

    @Override
    String database() {
        return postgres.url();
    }

    @Override
    int port() {
        String address = zooKeeper.connectString();
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    @Override
    List<String> store(int port) {
        return List.of(
                "--lock.backend=zookeeper",
                "--lock.zookeeper.connect-string=127.0.0.1:" + port,
                "--lock.zookeeper.session-timeout=" + lease().toMillis() + "ms");
    }

    @Override
    Duration lease() {
        return Duration.ofSeconds(4);
    }
}
