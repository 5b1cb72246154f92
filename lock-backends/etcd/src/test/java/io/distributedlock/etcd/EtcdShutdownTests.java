package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.LeaseOption;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The locks that an instance leaves behind when it closes its backend. */
@Tag("stores")
class EtcdShutdownTests {

    private static final Duration SESSION = Duration.ofMinutes(10);

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    private final String namespace = UUID.randomUUID().toString();
    private final LockKeys locks = LockKeys.of("/locks", namespace);
    private final Client inspector =
            Client.builder().endpoints(etcd.urls().get(0)).build();
    private final LockBackend backend =
            new EtcdLockBackend(Client.builder().endpoints(etcd.urls().get(0)), "/locks", namespace, SESSION);

    @AfterEach
    void disconnect() {
        backend.close();
        inspector.close();
    }

    @Test
    void keptLockEndsWithItsMinHoldTime() throws Exception {
        Duration minHold = Duration.ofSeconds(3);
        LockClaim claim = hold("job");
        long released = System.nanoTime();
        get(backend.release(claim, minHold));

        backend.close();

        await().atMost(Duration.ofSeconds(20)).until(() -> keys("job").isEmpty());
        assertThat(Duration.ofNanos(System.nanoTime() - released)).isGreaterThanOrEqualTo(minHold);
    }

    @Test
    void noLockOutlastsTheSession() throws Exception {
        hold("held");
        get(backend.release(hold("minute"), Duration.ofMinutes(1)));
        get(backend.release(hold("hour"), Duration.ofHours(1)));

        backend.close();

        assertThat(secondsGranted("minute")).isBetween(30L, 60L);
        assertThat(secondsGranted("hour")).isEqualTo(SESSION.toSeconds());
        assertThat(secondsGranted("held")).isEqualTo(SESSION.toSeconds());
    }

    private LockClaim hold(String name) throws Exception {
        HolderInfo info = new HolderInfo("orders", "host:1", "main");
        LockClaim claim = LockClaim.exclusive(name, UUID.randomUUID().toString(), SESSION, info);
        assertThat(get(backend.acquire(claim))).isPresent();
        return claim;
    }

    private long secondsGranted(String name) throws Exception {
        long lease = keys(name).get(0).getLease();
        return get(inspector.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT))
                .getGrantedTTL();
    }

    private List<KeyValue> keys(String name) throws Exception {
        return EtcdFixture.keys(inspector, locks.of(name));
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }
}
