package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.auth.Permission;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("An etcd that requires authentication")
class EtcdAccessTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.cluster(1);

    @BeforeAll
    static void enableUsers() throws Exception {
        try (Client client = Client.builder().endpoints(etcd.urls().get(0)).build()) {
            Auth users = client.getAuthClient();
            get(users.userAdd(bytes("root"), bytes("secret")));
            get(users.userGrantRole(bytes("root"), bytes("root")));
            get(users.roleAdd(bytes("locks")));
            // All keys with the prefix /locks/: '0' is the character after '/'.
            get(users.roleGrantPermission(
                    bytes("locks"), bytes("/locks/"), bytes("/locks0"), Permission.Type.READWRITE));
            get(users.userAdd(bytes("shop"), bytes("secret")));
            get(users.userGrantRole(bytes("shop"), bytes("locks")));
            get(users.authEnable());
        }
    }

    private static ClientBuilder client() {
        return Client.builder().endpoints(etcd.urls().get(0));
    }

    private static void check(ClientBuilder client, String root) throws Exception {
        try (LockBackend backend = new EtcdLockBackend(client, root, "shop", Duration.ofSeconds(15))) {
            assertThat(get(backend.check()).findings()).isEmpty();
        }
    }

    @Test
    @DisplayName("keeps the locks of a user who can read and write their prefix")
    void userWithThePermission() throws Exception {
        check(client().user(bytes("shop")).password(bytes("secret")), "/locks");
    }

    @Test
    @DisplayName("refuses others, and the message names the fix")
    void othersAreRefused() {
        assertThatThrownBy(() -> check(client(), "/locks")).hasMessageContaining("lock.etcd.user");
        assertThatThrownBy(() -> check(client().user(bytes("shop")).password(bytes("guess")), "/locks"))
                .hasMessageContaining("lock.etcd.password");
        assertThatThrownBy(() -> check(client().user(bytes("shop")).password(bytes("secret")), "/others"))
                .hasMessageContaining("etcdctl role grant-permission");
    }

    @Test
    @DisplayName("is not in an outage when it refuses a password")
    void wrongPasswordIsNoOutage() {
        ClientBuilder client = client().user(bytes("shop")).password(bytes("guess"));
        try (LockBackend backend = new EtcdLockBackend(client, "/locks", "shop", Duration.ofSeconds(15));
                LockEngine locks = LockEngine.builder(backend)
                        .shutdownTimeout(Duration.ZERO)
                        .build()) {
            assertThatThrownBy(() -> locks.tryAcquire(LockRequest.of("a")))
                    .isInstanceOfSatisfying(
                            LockBackendException.class,
                            failure -> assertThat(failure.isOutage())
                                    .as("%s", failure)
                                    .isFalse());
        }
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
