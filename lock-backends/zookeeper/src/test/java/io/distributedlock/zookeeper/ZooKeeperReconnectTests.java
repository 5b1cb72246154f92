package io.distributedlock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ZooKeeper's client logs a stack trace for each failed attempt to connect. */
@Tag("faults")
class ZooKeeperReconnectTests {

    /** A slow machine can only make the attempts rarer. */
    @Test
    void clientWithoutASessionTriesAtMostOnceASecond() throws Exception {
        long start = System.nanoTime();
        try (ServerSocket balancer = new ServerSocket(0, 10, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
                ZooKeeperLockBackend backend = new ZooKeeperLockBackend(
                        ZooKeeperSettings.of("127.0.0.1:" + balancer.getLocalPort(), "down"))) {
            balancer.setSoTimeout(60_000);
            backend.check();
            for (int attempt = 0; attempt < 6; attempt++) {
                balancer.accept().close();
            }

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(5));
        }
    }
}
