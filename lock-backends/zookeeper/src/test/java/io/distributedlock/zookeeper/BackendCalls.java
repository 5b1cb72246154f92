package io.distributedlock.zookeeper;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Test helpers for calling a backend. */
final class BackendCalls {

    static final HolderInfo WHO = new HolderInfo("orders & co", "host:1", "main=1");

    private static final Duration LONG = Duration.ofMinutes(1);

    private BackendCalls() {}

    /** Returns a claim that does not wait. */
    static LockClaim claim(String name) {
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), LONG, WHO);
    }

    /** Returns a shared claim that does not wait. */
    static LockClaim shared(String name) {
        return claim(name).shared(0);
    }

    /** Returns a claim that waits for longer than any test lasts. */
    static LockClaim waitingClaim(String name) {
        return claim(name).withWaitTime(LONG);
    }

    static LockGrant grant(LockBackend backend, LockClaim claim) throws Exception {
        Optional<LockGrant> grant = get(backend.acquire(claim));
        return grant.orElseThrow(() -> new AssertionError("Lock '" + claim.name() + "' was not granted"));
    }

    static boolean release(LockBackend backend, LockClaim claim) throws Exception {
        return get(backend.release(claim, Duration.ZERO));
    }

    /** Polls every 10 ms, because most conditions are met within a few milliseconds. */
    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10));
    }

    static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }
}
