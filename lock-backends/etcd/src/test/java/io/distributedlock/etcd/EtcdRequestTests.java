package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("The requests to etcd")
class EtcdRequestTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    private final Map<String, Integer> requests = new ConcurrentHashMap<>();
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();
    private final LockBackend one = backend(new Counter());
    private final LockBackend two = backend();

    private final class Counter implements ClientInterceptor {

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            String name = method.getBareMethodName();
            if (!"LeaseKeepAlive".equals(name)) { // sent periodically, not per lock
                requests.merge(String.valueOf(name), 1, Integer::sum);
            }
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void sendMessage(Q message) {
                    messages.add(String.valueOf(message));
                    super.sendMessage(message);
                }
            };
        }
    }

    private static LockBackend backend(ClientInterceptor... interceptors) {
        var client = Client.builder().endpoints(etcd.urls().get(0));
        for (ClientInterceptor interceptor : interceptors) {
            client.interceptor(interceptor);
        }
        return new EtcdLockBackend(client, "/locks", "requests", Duration.ofSeconds(15));
    }

    private static LockClaim claim(String name) {
        HolderInfo info = new HolderInfo("orders", "host:1", "main");
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), Duration.ofSeconds(15), info)
                .withWaitTime(Duration.ofMinutes(1));
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }

    @BeforeEach
    void connect() throws Exception {
        get(one.check());
        get(two.check());
        requests.clear();
    }

    @AfterEach
    void disconnect() {
        one.close();
        two.close();
    }

    @Test
    @DisplayName("are one to acquire a lock, and one to release it")
    void uncontended() throws Exception {
        for (int i = 0; i < 100; i++) {
            LockClaim claim = claim("free");
            assertThat(get(one.acquire(claim))).isPresent();
            assertThat(get(one.release(claim, Duration.ZERO))).isTrue();
        }

        assertThat(requests).isEqualTo(Map.of("Txn", 200));
    }

    @Test
    @DisplayName("are one and a watch to wait for a lock: its grant needs none")
    void contended() throws Exception {
        LockClaim holder = claim("taken");
        get(two.acquire(holder));
        long start = System.nanoTime();
        CompletableFuture<Optional<LockGrant>> waiting = one.acquire(claim("taken"));
        await().until(() -> requests.containsKey("Watch"));

        get(two.release(holder, Duration.ZERO));

        assertThat(get(waiting)).isPresent();
        // A waiting claim polls every two seconds, which only a slow machine reaches here.
        long polls = Duration.ofNanos(System.nanoTime() - start).toSeconds() / 2;
        assertThat(requests.getOrDefault("Range", 0)).isLessThanOrEqualTo((int) polls);
        requests.remove("Range");
        assertThat(requests).isEqualTo(Map.of("Txn", 1, "Watch", 1));
    }

    @Test
    @DisplayName("in a long queue involve only the claims directly ahead, and keep the order")
    void longQueue() throws Exception {
        List<LockClaim> before = Stream.generate(() -> claim("long")).limit(20).toList();
        List<CompletableFuture<Optional<LockGrant>>> grants = new ArrayList<>();
        for (LockClaim claim : before) {
            grants.add(two.acquire(claim));
            await().pollInterval(Duration.ofMillis(5))
                    .until(() -> get(two.inspect("long")).waiters().size() == grants.size() - 1
                            && grants.get(0).isDone());
        }
        messages.clear();
        CompletableFuture<Optional<LockGrant>> last = one.acquire(claim("long"));
        await().until(() -> messages.stream().anyMatch(message -> message.contains("create_request")));

        assertThat(messages)
                .filteredOn(message -> message.contains("create_request"))
                .noneMatch(message -> message.contains("range_end"));
        assertThat(messages).anyMatch(message -> message.contains("limit: 8"));
        assertThat(get(two.release(before.get(19), Duration.ZERO))).isFalse();
        for (int i = 0; i < 19; i++) {
            assertThat(get(grants.get(i))).isPresent();
            assertThat(grants.subList(i + 1, 19)).noneMatch(CompletableFuture::isDone);
            assertThat(last).isNotDone();
            assertThat(get(two.release(before.get(i), Duration.ZERO))).isTrue();
        }
        assertThat(get(last)).isPresent();
    }

    @Test
    @DisplayName("never read from a member that may lag")
    void readsAreLinearizable() throws Exception {
        LockClaim claim = claim("read");
        LockGrant grant = get(one.acquire(claim)).orElseThrow();
        get(one.acquire(claim));
        get(one.acquire(claim("read").withWaitTime(Duration.ZERO)));
        get(one.renew(List.of(grant)));
        get(one.leaveNote("read", grant.token(), "page 7"));
        get(one.inspect("read"));
        get(one.forceRelease("read"));
        get(one.release(claim, Duration.ZERO));

        assertThat(messages)
                .anyMatch(message -> message.contains("request_range"))
                .noneMatch(message -> message.contains("serializable: true"));
    }
}
