package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockInfo;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Client;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("topologies")
@DisplayName("Locks in a cluster of three")
class EtcdClusterTests {

    private static final Duration LONG = Duration.ofMinutes(1);

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.cluster(3);

    private LockBackend backend;
    private LockEngine one;
    private LockEngine two;

    @BeforeEach
    void connect() {
        backend = backend();
        one = LockEngine.builder(backend).waitTime(LONG).build();
        two = LockEngine.builder(backend()).waitTime(LONG).build();
    }

    private static LockBackend backend() {
        return new EtcdLockBackend(
                Client.builder().endpoints(etcd.urls().toArray(String[]::new)),
                "/locks",
                "cluster",
                Duration.ofSeconds(15));
    }

    @AfterEach
    void disconnect() {
        one.close();
        two.close();
    }

    @Test
    @DisplayName("are kept, granted and renewed while any one member is dead")
    void oneMemberIsDead() throws Exception {
        for (int member = 0; member < 3; member++) {
            LockRequest request = LockRequest.of("survives " + member);
            Lease held = one.acquire(request);
            CompletableFuture<Lease> waiting = CompletableFuture.supplyAsync(() -> two.acquire(request));
            await().until(() -> one.inspect(request.name()).waiters().size() == 1);

            etcd.kill(member);

            two.acquire(LockRequest.of("new " + member)).close();
            assertThat(held.isHeld()).isTrue();
            LockInfo stored =
                    await().atMost(LONG).ignoreExceptions().until(() -> two.inspect(request.name()), _ -> true);
            assertThat(stored.holders())
                    .extracting(LockInfo.Holder::fencingToken)
                    .containsExactly(held.fencingToken());
            assertThat(waiting).isNotDone();
            held.close();
            try (Lease next = waiting.get(1, TimeUnit.MINUTES)) {
                assertThat(next.fencingToken()).isGreaterThan(held.fencingToken());
            }
            etcd.start(member);
        }
    }

    @Test
    @DisplayName("come with a warning if this version of etcd can release them too early")
    void versionIsChecked() throws Exception {
        String version = etcd.flavour().split(" ", -1)[1];

        assertThat(backend.check().get(1, TimeUnit.MINUTES).findings())
                .hasSize(EtcdHealthCheck.endsLeasesTooEarly(version) ? 1 : 0)
                .allSatisfy(finding -> assertThat(finding).contains(version, "update"));
    }
}
