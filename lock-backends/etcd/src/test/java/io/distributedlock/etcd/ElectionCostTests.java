package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests with which an instance recovers from an election must not overload etcd. */
@Tag("faults")
class ElectionCostTests {

    private static final Duration SESSION = Duration.ofMinutes(1);
    private static final ByteSequence ROOT = ByteSequence.from("root", UTF_8);

    @RegisterExtension
    static final EtcdServerExtension open = EtcdServerExtension.cluster(1);

    @RegisterExtension
    static final EtcdServerExtension secured = EtcdServerExtension.cluster(1);

    private final String namespace = UUID.randomUUID().toString();
    private final DroppedRequests dropped = new DroppedRequests();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @BeforeAll
    static void requireALogin() throws Exception {
        try (Client client = Client.builder().endpoints(secured.urls().get(0)).build()) {
            Auth users = client.getAuthClient();
            get(users.userAdd(ROOT, ROOT));
            get(users.userGrantRole(ROOT, ROOT));
            get(users.authEnable());
        }
    }

    @AfterEach
    void stopTheTimer() {
        timer.shutdownNow();
    }

    /** Sent only once, it could wait for a frozen leader until the held locks have expired. */
    @Test
    void grantOfALeaseIsRepeated() {
        dropped.drop("LeaseGrant");
        try (LockBackend backend = backend(false)) {
            var _ = backend.acquire(claim("order"));

            progress().until(() -> dropped.count() >= 3);
        }
    }

    @Test
    void readIsNotRepeatedDuringALogin() {
        dropped.drop("Authenticate");
        EtcdConnection connection = EtcdConnection.with(client(true), timer);
        try {
            var _ = read(connection);

            progress().until(() -> dropped.count() > 0);
            await().during(Duration.ofMillis(1500)) // the last repeat would be due after one second
                    .untilAsserted(() -> assertThat(dropped.count()).isOne());
        } finally {
            connection.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readIsRepeatedUnlessALoginIsPending(boolean hasLogin) throws Exception {
        EtcdConnection connection = EtcdConnection.with(client(hasLogin), timer);
        try {
            if (hasLogin) {
                get(read(connection));
            }
            dropped.drop("Range");

            var _ = read(connection);

            progress().until(() -> dropped.count() == 3);
        } finally {
            connection.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 500, true", "true, 501, false", "false, 501, true"})
    void instanceWithALoginMovesAtMost500Keys(boolean hasLogin, int keys, boolean moves) throws Exception {
        try (LockBackend backend = backend(hasLogin)) {
            List<LockGrant> held = hold(backend, keys);
            List<Long> former = leases(hasLogin);

            restart(hasLogin ? secured : open);

            assertThat(progress().until(() -> get(backend.renew(held)), _ -> true))
                    .hasSize(keys)
                    .hasOnlyElementsOfType(Renewal.Renewed.class);
            assertThat(leases(hasLogin)).singleElement().matches(lease -> former.contains(lease) != moves);
        }
    }

    private static CompletableFuture<?> read(EtcdConnection connection) {
        return connection.sendHedged(client -> client.getKVClient().get(ROOT));
    }

    private ClientBuilder client(boolean hasLogin) {
        ClientBuilder client = Client.builder().interceptor(dropped);
        return hasLogin
                ? client.endpoints(secured.urls().get(0)).user(ROOT).password(ROOT)
                : client.endpoints(open.urls().get(0));
    }

    private LockBackend backend(boolean hasLogin) {
        return new EtcdLockBackend(client(hasLogin), "/locks", namespace, SESSION);
    }

    private static LockClaim claim(String name) {
        HolderInfo info = new HolderInfo("orders", "host:1", "main");
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), SESSION, info);
    }

    private static List<LockGrant> hold(LockBackend backend, int count) throws Exception {
        List<LockGrant> grants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            grants.add(get(backend.acquire(claim("order:" + i).withWaitTime(SESSION)))
                    .orElseThrow());
        }
        return grants;
    }

    private List<Long> leases(boolean hasLogin) throws Exception {
        try (Client inspector = client(hasLogin).build()) {
            return EtcdFixture.keys(inspector, LockKeys.of("/locks", namespace).prefix()).stream()
                    .map(KeyValue::getLease)
                    .distinct()
                    .toList();
        }
    }

    /** The only member then elects itself in a new term. */
    private static void restart(EtcdServerExtension etcd) {
        etcd.kill(0);
        etcd.start(0);
    }

    private static ConditionFactory progress() {
        return await("progress").atMost(Duration.ofSeconds(30)).ignoreExceptions();
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }
}
