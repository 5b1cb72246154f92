package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ServerPortsTests {

    @Test
    void aReservedPortIsNotEphemeral() throws IOException {
        assertThat(ServerPorts.reserve()).isBetween(1_024, 32_767);
    }

    @Test
    void aPortWithAListenerIsNotFree() throws IOException {
        try (ServerSocket server = new ServerSocket(ServerPorts.reserve(), 1, InetAddress.getLoopbackAddress())) {
            assertThat(ServerPorts.isFree(server.getLocalPort())).isFalse();
        }
    }

    @Test
    void aPortStaysReservedWhileNoServerListensOnIt() throws IOException {
        int port = ServerPorts.reserve();

        assertThat(ServerPorts.reserve(port)).isNotEqualTo(port);
        assertThat(ServerPorts.isFree(port)).isTrue();
    }
}
