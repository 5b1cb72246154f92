package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.TcpProxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A hung server accepts connections but never replies, even after another server has taken over its address. */
@Tag("stores")
class SilentDatabaseTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @Test
    void locksAreGrantedByItsSuccessor() throws Exception {
        new TestDatabase(postgres.url()).createTable();
        URI successor = URI.create(postgres.url().substring("jdbc:".length()));
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TcpProxy address = new TcpProxy(silent.getLocalPort());
                Client client = Client.of(
                        new TestDatabase(postgres.url().replace(successor.getAuthority(), address.address())))) {
            CompletableFuture<Optional<LockGrant>> waiting = client.backend().acquire(Client.claim("a"));
            try (Socket hung = silent.accept()) {
                address.redirectTo(successor.getPort());

                assertThat(waiting.get(60, TimeUnit.SECONDS)).isPresent();
                assertThat(hung.isConnected()).isTrue();
            }
        }
    }
}
