package io.distributedlock.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.benchmarks.adapter.Store;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServersTests {

    private static final Duration DELAY = Duration.ofMillis(20);

    @Tag("stores")
    @Test
    void theRelayDelaysBothDirections() throws Exception {
        try (Servers servers = new Servers(DELAY)) {
            String address = servers.address(Store.REDIS);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(address))) {
                for (int i = 0; i < 3; i++) {
                    long start = System.nanoTime();
                    socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));

                    assertThat(socket.getInputStream().readNBytes("+PONG\r\n".length()))
                            .asString()
                            .isEqualTo("+PONG\r\n");
                    assertThat(Duration.ofNanos(System.nanoTime() - start))
                            .isGreaterThanOrEqualTo(DELAY.multipliedBy(2));
                }
            }
        }
    }

    @Test
    void closingFreesThePortOfTheRelay() throws Exception {
        String address;
        try (Servers servers = new Servers(Duration.ofNanos(1))) {
            address = servers.address(Store.ZOOKEEPER);
            new Socket(InetAddress.getLoopbackAddress(), port(address)).close();
        }

        try (ServerSocket free = new ServerSocket(port(address))) {
            assertThat(free.isBound()).isTrue();
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }
}
