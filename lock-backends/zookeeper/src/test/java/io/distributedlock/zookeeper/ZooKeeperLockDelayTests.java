package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class ZooKeeperLockDelayTests {

    private static final Duration SESSION = Duration.ofSeconds(4);
    private static final Duration DELAY = Duration.ofMillis(2500);

    /** Two thirds of the session time that remains after the lock-delay. */
    private static final Duration LEASE = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private LocalZooKeeper server;
    private TcpProxy proxy;
    private ZooKeeperLockBackend one;
    private ZooKeeperLockBackend two;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 200).start();
        proxy = new TcpProxy(server.port());
        one = backend(proxy.address());
        two = backend(server.address());
        // Connects, and creates the parent nodes.
        release(one, grant(one, claim("first")).claim());
        get(two.check());
    }

    @AfterEach
    void stop() throws Exception {
        one.close();
        two.close();
        proxy.close();
        server.close();
    }

    @Test
    @Tag("faults")
    void theLockOfASilentHolderPassesOnNoSoonerThanTheLockDelayAfterItsLease() throws Exception {
        LockGrant silent = grant(one, delayed("a"));
        long expiry = silent.validFromNanos() + silent.lease().toNanos();
        CompletableFuture<Optional<LockGrant>> waits = two.acquire(waiting("a"));

        proxy.goDown();

        LockGrant next = get(waits).orElseThrow();
        assertThat(since(expiry)).isBetween(DELAY, TIMEOUT);
        assertThat(next.token()).isGreaterThan(silent.token());
    }

    @Test
    @Tag("timing")
    void aRenewedLeaseLeavesRoomForTheLockDelay() throws Exception {
        LockGrant held = grant(one, delayed("a"));

        assertThat(get(one.renew(List.of(held))))
                .singleElement()
                .satisfies(renewal ->
                        assertThat(((Renewal.Renewed) renewal).lease()).isEqualTo(LEASE));
    }

    @Test
    @Tag("faults")
    void aLostLeaseKeepsTheLockTakenForTheLockDelay() throws Exception {
        LockGrant lost = grant(one, delayed("a"));
        long since = System.nanoTime();
        assertThat(get(one.release(lost.claim(), DELAY))).isTrue();
        assertThat(get(one.renew(List.of(lost)))).containsOnly(new Renewal.NotHeld());
        assertThat(get(one.acquire(lost.claim()))).isEmpty();
        assertThat(get(two.inspect("a")).holders()).hasSize(1);

        LockGrant next = get(two.acquire(waiting("a"))).orElseThrow();

        assertThat(since(since)).isBetween(DELAY, TIMEOUT);
        assertThat(next.token()).isGreaterThan(lost.token());
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(one.claims()).isZero());
    }

    @Test
    @Tag("faults")
    void aLateReleaseTakesNothingFromTheNextHolder() throws Exception {
        LockGrant lost = grant(one, delayed("a"));
        get(one.release(lost.claim(), DELAY));
        get(two.forceRelease("a"));
        LockGrant next = grant(two, delayed("a"));

        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(one.claims()).isZero());

        assertThat(get(two.renew(List.of(next)))).singleElement().isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    @Tag("timing")
    void aForcedReleaseEndsTheLockDelay() throws Exception {
        LockGrant lost = grant(one, delayed("a"));
        get(one.release(lost.claim(), DELAY));
        assertThat(get(two.acquire(claim("a")))).isEmpty();

        assertThat(get(two.forceRelease("a"))).isGreaterThan(lost.token());

        grant(two, claim("a"));
    }

    @Test
    @Tag("faults")
    void aClosedBackendKeepsALostLockTakenForTheLockDelay() throws Exception {
        LockGrant lost = grant(one, delayed("a"));
        long since = System.nanoTime();
        get(one.release(lost.claim(), DELAY));
        long session = one.session();

        one.close();

        assertThatThrownBy(() -> get(one.acquire(claim("b")))).cause().hasMessageContaining("is closed");
        assertThat(get(two.acquire(waiting("a")))).isPresent();
        assertThat(since(since)).isBetween(DELAY, TIMEOUT);
        // The client was closed, too: otherwise it would keep its session.
        await().atMost(TIMEOUT).until(() -> !server.sessions().contains(session));
    }

    @Test
    @Tag("timing")
    void aBackendWithoutHeldLocksClosesItsSessionAtOnce() throws Exception {
        release(one, grant(one, delayed("a")).claim());
        long session = one.session();

        one.close();

        assertThat(server.sessions()).doesNotContain(session);
    }

    @Test
    @Tag("faults")
    void aReleasedOrDeadWaiterCausesNoLockDelay() throws Exception {
        LockClaim holder = delayed("a");
        grant(two, holder);
        LockClaim withdrawn = delayed("a").withWaitTime(TIMEOUT);
        CompletableFuture<Optional<LockGrant>> waited = one.acquire(withdrawn);
        var _ = one.acquire(delayed("a").withWaitTime(TIMEOUT));
        await().until(() -> get(two.inspect("a")).waiters().size() == 2);
        assertThat(get(one.release(withdrawn, DELAY))).isFalse();
        assertThat(get(waited)).isEmpty();
        proxy.goDown();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> get(two.inspect("a")).waiters().size() == 0);

        release(two, holder);

        grant(two, delayed("a"));
    }

    @Test
    @Tag("timing")
    void aLockDelayLongerThanTheSessionIsRefusedAndLeavesNoNode() throws Exception {
        LockClaim claim = delayed("a", Duration.ofMinutes(1));

        assertThatThrownBy(() -> get(one.acquire(claim)))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("'a'", "of 1m,", "of 4s", "at most 3s", "maxSessionTimeout");

        assertThat(server.children("/locks/shop/a")).isEmpty();
        assertThat(release(one, claim)).isFalse();
        assertThat(grant(one, delayed("a", Duration.ofSeconds(3))).lease())
                .isBetween(Duration.ofMillis(600), Duration.ofMillis(700));
    }

    @Test
    @Tag("timing")
    void aLockDelayCostsNoRequest() throws Exception {
        release(one, grant(one, delayed("first")).claim());
        server.requests();

        release(one, grant(one, delayed("first")).claim());

        assertThat(server.foregroundRequests()).isEqualTo(Map.of("create2", 1, "getChildren2", 1, "delete", 1));
    }

    private static LockClaim delayed(String name) {
        return delayed(name, DELAY);
    }

    private static LockClaim delayed(String name, Duration lockDelay) {
        return claim(name).withLockDelay(lockDelay);
    }

    private static LockClaim waiting(String name) {
        return claim(name).withWaitTime(TIMEOUT);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static ZooKeeperLockBackend backend(String address) {
        return new ZooKeeperLockBackend(
                new ZooKeeperSettings(address, SESSION, Duration.ofSeconds(2), "/locks", "shop"));
    }
}
