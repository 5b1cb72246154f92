package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replies are delayed, so that the transactions of concurrent claims share requests. */
@Tag("stores")
class EtcdBatchTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    private TcpProxy network;
    private LockBackend backend;

    @BeforeEach
    void connect() throws IOException {
        network = new TcpProxy(URI.create(etcd.urls().get(0)).getPort());
        backend = new EtcdLockBackend(
                Client.builder().endpoints("http://" + network.address()),
                "/locks",
                UUID.randomUUID().toString(),
                MINUTE);
        assertThat(backend.acquire(claim("first")).join()).isPresent();
        network.delayReplies(Duration.ofMillis(100));
    }

    @AfterEach
    void close() throws IOException {
        backend.close();
        network.close();
    }

    private static LockClaim claim(String name) {
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), MINUTE, new HolderInfo("shop", "one", "main"))
                .withWaitTime(MINUTE);
    }

    private List<LockGrant> acquire(List<LockClaim> claims) {
        List<CompletableFuture<Optional<LockGrant>>> replies =
                claims.stream().map(backend::acquire).toList();
        return replies.stream().map(reply -> reply.join().orElseThrow()).toList();
    }

    @Test
    void differentLocksShareARevisionAndEachReleaseHasItsOwnOutcome() {
        List<LockClaim> claims =
                IntStream.range(0, 40).mapToObj(i -> claim("order:" + i)).toList();

        List<LockGrant> grants = acquire(claims);
        backend.forceRelease("order:20").join();
        List<CompletableFuture<Boolean>> releases = claims.stream()
                .map(claim -> backend.release(claim, Duration.ZERO))
                .toList();

        assertThat(grants.stream().map(LockGrant::token).distinct()).hasSizeLessThan(claims.size());
        assertThat(IntStream.range(0, 40).filter(i -> !releases.get(i).join())).containsExactly(20);
    }

    /**
     * The client uses its endpoints in turn. The second one accepts requests and does not reply, like a frozen member.
     */
    @Test
    void frozenMemberDelaysOnlyTheRequestsThatReachIt() throws IOException {
        try (TcpProxy frozen = new TcpProxy(URI.create(etcd.urls().get(0)).getPort());
                EtcdLockBackend client = new EtcdLockBackend(
                        Client.builder().endpoints(etcd.urls().get(0), "http://" + frozen.address()),
                        "/locks",
                        UUID.randomUUID().toString(),
                        MINUTE)) {
            for (int i = 0; i < 10; i++) {
                client.acquire(claim("warm-up:" + i)).join();
            }
            frozen.delayReplies(MINUTE);
            List<CompletableFuture<Optional<LockGrant>>> calls = new ArrayList<>();

            await().pollInterval(Duration.ofMillis(10)).atMost(MINUTE).until(() -> {
                calls.add(client.acquire(claim("order:" + calls.size())));
                return calls.size() == 100;
            });
            await().atMost(MINUTE).until(() -> calls.stream().allMatch(CompletableFuture::isDone));

            assertThat(calls)
                    .filteredOn(call -> !call.isCompletedExceptionally())
                    .hasSizeGreaterThan(20);
            frozen.delayReplies(Duration.ZERO);
        }
    }

    @Test
    void claimsOfOneLockNeverShareARevision() {
        List<LockGrant> grants = acquire(
                IntStream.range(0, 20).mapToObj(_ -> claim("catalog").shared(0)).toList());

        assertThat(grants).extracting(LockGrant::token).doesNotHaveDuplicates();
    }
}
