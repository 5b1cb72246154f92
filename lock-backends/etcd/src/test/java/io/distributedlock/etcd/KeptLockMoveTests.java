package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.LeaseOption;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An instance can keep more locks for their {@code minHoldTime} than etcd can move within a session. */
@Tag("topologies")
class KeptLockMoveTests {

    private static final Duration SESSION = Duration.ofSeconds(10);
    private static final int KEPT = KeyMover.BATCH_SIZE + 1;

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.cluster(1);

    /** Observes the transactions of a client, and lets them time out while etcd counts as overloaded. */
    private static final class Overload implements ClientInterceptor {

        final Set<Object> refused = ConcurrentHashMap.newKeySet();
        final AtomicInteger keepAlivesSinceATransaction = new AtomicInteger();
        volatile boolean isOn;

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            if ("LeaseKeepAlive".equals(method.getBareMethodName())) {
                keepAlivesSinceATransaction.incrementAndGet();
            } else if ("Txn".equals(method.getBareMethodName())) {
                keepAlivesSinceATransaction.set(0);
                if (isOn) {
                    return refuse(next.newCall(method, options.withDeadlineAfter(-1, TimeUnit.SECONDS)));
                }
            }
            return next.newCall(method, options);
        }

        private <Q, R> ClientCall<Q, R> refuse(ClientCall<Q, R> expired) {
            return new SimpleForwardingClientCall<>(expired) {
                @Override
                public void sendMessage(Q message) {
                    if (String.valueOf(message).contains(DelayedRequest.READ)) {
                        refused.add(message);
                    }
                    super.sendMessage(message);
                }
            };
        }
    }

    private final String namespace = UUID.randomUUID().toString();
    private final Overload overload = new Overload();
    private final Client inspector = client().build();
    private final LockBackend backend =
            new EtcdLockBackend(client().interceptor(overload), "/locks", namespace, SESSION);
    private long former;

    @BeforeEach
    void keepLocks() throws Exception {
        HolderInfo info = new HolderInfo("orders", "host:1", "main");
        for (int i = 0; i < KEPT; i++) {
            LockClaim claim = LockClaim.exclusive("user:" + i, UUID.randomUUID().toString(), SESSION, info);
            assertThat(get(backend.acquire(claim.withWaitTime(SESSION)))).isPresent();
            get(backend.release(claim, Duration.ofHours(1)));
        }
        former = keys().get(0).getLease();
    }

    @AfterEach
    void disconnect() {
        backend.close();
        inspector.close();
    }

    @Test
    void locksOutlastAMoveThatTakesLongerThanASession() throws Exception {
        overload.isOn = true;
        restart();
        progress().until(() -> !overload.refused.isEmpty());
        long younger = progress()
                .until(() -> get(inspector.getLeaseClient().grant(SESSION.toSeconds() + 1)), _ -> true)
                .getID();
        awaitExpiry(younger);
        int batchesInFlight = overload.refused.size();
        overload.isOn = false;

        awaitExpiry(former);

        assertThat(keys()).hasSize(KEPT);
        assertThat(batchesInFlight).isOne();
    }

    @Test
    void movedLocksCauseNoFurtherRequests() throws Exception {
        restart();

        awaitExpiry(former);

        progress().until(() -> overload.keepAlivesSinceATransaction.get() > 3);
        assertThat(keys()).hasSize(KEPT);
    }

    private static ClientBuilder client() {
        return Client.builder().endpoints(etcd.urls().toArray(String[]::new));
    }

    /** A restart is an election, even for a single server. */
    private static void restart() {
        etcd.kill(0);
        etcd.start(0);
    }

    private void awaitExpiry(long lease) {
        progress()
                .until(() -> get(inspector.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT))
                                .getTTL()
                        < 0);
        progress().until(() -> keys().stream().noneMatch(key -> key.getLease() == lease));
    }

    private List<KeyValue> keys() throws Exception {
        return EtcdFixture.keys(inspector, LockKeys.of("/locks", namespace).prefix());
    }

    private static ConditionFactory progress() {
        return await("progress").atMost(Duration.ofMinutes(1)).ignoreExceptions();
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }
}
