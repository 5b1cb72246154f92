package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.RedisClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A Cluster behind a single address, as managed services offer it. It rejects commands that span hash slots. */
@Tag("topologies")
class RedisOneShardTests extends ClosingTests {

    @RegisterExtension
    static final RedisClusterExtension SHARD = new RedisClusterExtension(1);

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        Redis redis = closedAfterTheTest(new Redis(SHARD.uris().get(0)));
        backend = closedAfterTheTest(redis.backend());
    }

    @Test
    void manyClaimsAndReleasesAtOnceSucceed() {
        List<LockClaim> claims = claims(500);
        held(backend::acquire, claim("opens the connection", LONG, Duration.ZERO));

        List<CompletableFuture<Optional<LockGrant>>> grants =
                claims.stream().map(backend::acquire).toList();
        assertThat(grants).allSatisfy(grant -> assertThat(grant.join()).isPresent());

        List<CompletableFuture<Boolean>> releases = claims.stream()
                .map(claim -> backend.release(claim, Duration.ZERO))
                .toList();
        assertThat(releases).allSatisfy(release -> assertThat(release.join()).isTrue());
    }

    @Test
    void manyLeasesAreRenewedAtOnce() {
        List<LockGrant> grants =
                claims(50).stream().map(claim -> held(backend::acquire, claim)).toList();

        assertThat(backend.renew(grants).join()).hasSize(50).allMatch(Renewal.Renewed.class::isInstance);
        assertThat(backend.renew(grants).join()).hasSize(50).allMatch(Renewal.Renewed.class::isInstance);
    }

    @Test
    void aLockPassesToTheClaimThatWaits() {
        LockClaim holder = claim("a", LONG, LONG);
        held(backend::acquire, holder);
        CompletableFuture<Optional<LockGrant>> waiting = backend.acquire(claim("a", LONG, LONG));
        await().until(() -> backend.inspect("a").join().waiters().size() == 1);

        assertThat(backend.release(holder, Duration.ZERO).join()).isTrue();

        assertThat(waiting).succeedsWithin(Duration.ofSeconds(20)).matches(Optional::isPresent);
        assertThat(backend.check()).succeedsWithin(Duration.ofSeconds(20));
    }

    private static List<LockClaim> claims(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> claim("lock-" + i, LONG, Duration.ZERO))
                .toList();
    }

    @Test
    void healthCheckPasses() {
        assertThat(backend.check()).succeedsWithin(Duration.ofSeconds(20));
    }
}
