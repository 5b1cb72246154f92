package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A former leader that resumes after a freeze only sometimes revokes the etcd leases that it knew, so these tests
 * revoke them in its place.
 */
@Tag("topologies")
class EtcdElectionTests {

    private static final Duration SESSION = Duration.ofSeconds(15);
    private static final Duration LONG = Duration.ofMinutes(2);

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.cluster(3);

    private final String namespace = UUID.randomUUID().toString();
    private final DelayedRequest late = new DelayedRequest();
    private final Client inspector = client().build();
    private final LockBackend one = new EtcdLockBackend(client().interceptor(late), "/locks", namespace, SESSION);
    private final LockBackend two = new EtcdLockBackend(client(), "/locks", namespace, SESSION);

    @AfterEach
    void disconnect() {
        one.close();
        two.close();
        inspector.close();
    }

    @Test
    void formerLeaderCannotRevokeRenewedLocks() throws Exception {
        List<LockGrant> grants = new ArrayList<>();
        for (int i = 0; i < 130; i++) { // more than fit into a transaction
            grants.add(hold("order:" + i));
        }
        long former = onlyLease();

        electALeader();
        renew(grants);
        revoke(former);

        assertThat(get(two.acquire(claim("order:0")))).isEmpty();
        renew(grants);
        assertThat(get(one.release(grants.get(0).claim(), Duration.ZERO))).isTrue();
        assertThat(get(two.acquire(claim("order:0")))).isPresent();
    }

    @Test
    void waitersKeepTheirOrder() throws Exception {
        LockGrant holder = hold("order");
        List<CompletableFuture<Optional<LockGrant>>> waiters = new ArrayList<>();
        for (int i = 0; i < ClaimTransactions.WINDOW + 2; i++) {
            waiters.add(one.acquire(claim("order").withWaitTime(LONG)));
            progress().until(() -> keys().size() == waiters.size() + 1);
        }
        long former = onlyLease();

        electALeader();
        renew(List.of(holder));
        awaitNoKeyOf(former);
        revoke(former);

        for (int i = 0; i < waiters.size(); i++) {
            assertThat(waiters.subList(i, waiters.size())).noneMatch(CompletableFuture::isDone);
            assertThat(get(one.release(holder.claim(), Duration.ZERO))).isTrue();
            holder = get(waiters.get(i)).orElseThrow();
        }
    }

    @Test
    void minHoldTimeOutlastsTheFormerLease() throws Exception {
        get(one.release(hold("released before").claim(), LONG));
        LockGrant held = hold("released after");
        long former = onlyLease();

        electALeader();
        renew(List.of(held));
        awaitNoKeyOf(former);
        get(one.release(held.claim(), LONG));
        revoke(former);

        for (String name : List.of("released before", "released after")) {
            assertThat(get(two.acquire(claim(name)))).isEmpty();
            assertThat(get(two.inspect(name)).holders()).isEmpty();
        }
    }

    @Test
    void lateMoveDoesNotRestoreAReleasedLock() throws Exception {
        LockGrant held = hold("order");
        electALeader();
        late.delayNext(DelayedRequest.PUT);
        renew(List.of(held));
        get(one.release(held.claim(), Duration.ZERO));

        late.deliver();

        assertThat(get(two.acquire(claim("order")))).isPresent();
    }

    @Test
    void keyOfALateRequestIsDeletedBeforeTheFormerLeaseExpires() throws Exception {
        LockGrant held = hold("held");
        long former = onlyLease();
        electALeader();
        renew(List.of(held));
        late.delayNext(DelayedRequest.PUT);
        assertThatThrownBy(() -> get(one.leaveNote("held", held.token(), "a timeout starts the searches")))
                .hasMessageContaining("no reply");

        ByteSequence key = ByteSequence.from(LockKeys.of("/locks", namespace).of("order") + "late", UTF_8);
        get(inspector
                .getKVClient()
                .put(
                        key,
                        ClaimKey.value(claim("order")),
                        PutOption.builder().withLeaseId(former).build()));

        progress().until(() -> {
            get(inspector.getLeaseClient().keepAliveOnce(former));
            return keys().stream().noneMatch(stored -> stored.getKey().equals(key));
        });
        assertThat(get(two.acquire(claim("order")))).isPresent();
    }

    @Test
    void renewalDoesNotWaitForAFrozenMember() throws Exception {
        LockGrant held = hold("order");
        late.delayNext(DelayedRequest.READ);

        assertThat(get(one.renew(List.of(held)))).singleElement().isInstanceOf(Renewal.Renewed.class);

        late.deliver();
    }

    private static ClientBuilder client() {
        return Client.builder().endpoints(etcd.urls().toArray(String[]::new));
    }

    private static LockClaim claim(String name) {
        HolderInfo info = new HolderInfo("orders", "host:1", "main");
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), SESSION, info);
    }

    private LockGrant hold(String name) throws Exception {
        return get(one.acquire(claim(name).withWaitTime(LONG))).orElseThrow();
    }

    /** Retries a failed request, as the engine does. */
    private void renew(List<LockGrant> grants) {
        assertThat(progress().until(() -> get(one.renew(grants)), _ -> true))
                .hasSameSizeAs(grants)
                .hasOnlyElementsOfType(Renewal.Renewed.class);
    }

    private static void electALeader() {
        int leader = progress().until(etcd::leader, OptionalInt::isPresent).orElseThrow();
        etcd.kill(leader);
        etcd.start(leader);
    }

    private List<KeyValue> keys() throws Exception {
        return EtcdFixture.keys(inspector, LockKeys.of("/locks", namespace).prefix());
    }

    private long onlyLease() throws Exception {
        return keys().get(0).getLease();
    }

    private void awaitNoKeyOf(long lease) {
        progress().until(() -> keys().stream().noneMatch(key -> key.getLease() == lease));
    }

    private void revoke(long lease) throws Exception {
        get(inspector.getLeaseClient().revoke(lease));
    }

    private static ConditionFactory progress() {
        return await("progress").atMost(Duration.ofSeconds(30)).ignoreExceptions();
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }
}
