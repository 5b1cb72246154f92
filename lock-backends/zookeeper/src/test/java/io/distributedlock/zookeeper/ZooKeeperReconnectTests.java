package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.TcpProxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How often, and for how long, the dedicated client tries to connect. */
@Tag("faults")
class ZooKeeperReconnectTests {

    /** The client logs a stack trace for each failed attempt. A slow machine can only make the attempts rarer. */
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

    /** By itself, the client would wait for a third of the session timeout. */
    @Test
    void aLongSessionDoesNotProlongTheAttemptAtASilentServer() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
                ZooKeeperLockBackend backend = withSessionOfAnHour(threeTimes("127.0.0.1:" + frozen.getLocalPort()))) {
            frozen.setSoTimeout(30_000);
            backend.check();

            try (Socket first = frozen.accept();
                    Socket second = frozen.accept()) {
                assertThat(second.getPort()).isNotEqualTo(first.getPort());
            }
        }
    }

    @Test
    void aSessionThatTheServerShortensLeavesTimeForASlowConnection(@TempDir Path directory) throws Exception {
        try (LocalZooKeeper server = new LocalZooKeeper(directory, 2000).start();
                TcpProxy proxy = new TcpProxy(server.port());
                ZooKeeperLockBackend backend = withSessionOfAnHour(threeTimes(proxy.address()))) {
            get(backend.check());
            long session = backend.session();
            proxy.goDown();
            await().until(() -> !backend.isConnected());

            proxy.delayReplies(Duration.ofMillis(300));
            proxy.restore();

            await().until(backend::isConnected);
            assertThat(backend.session()).isEqualTo(session);
        }
    }

    private static String threeTimes(String address) {
        return String.join(",", address, address, address);
    }

    private static ZooKeeperLockBackend withSessionOfAnHour(String servers) {
        return new ZooKeeperLockBackend(
                new ZooKeeperSettings(servers, Duration.ofHours(1), Duration.ofSeconds(3), "/locks", "shop"));
    }
}
