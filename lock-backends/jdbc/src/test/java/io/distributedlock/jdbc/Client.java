package io.distributedlock.jdbc;

import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** A blocking wrapper around a backend. */
record Client(JdbcLockBackend backend) implements AutoCloseable {

    static final Duration LEASE = Duration.ofSeconds(3);

    static Client of(TestDatabase database) {
        return of(database, "test");
    }

    static Client of(TestDatabase database, String namespace) {
        return new Client(database.backend(database, namespace));
    }

    /** A claim that waits for a minute. */
    static LockClaim claim(String name) {
        HolderInfo info = new HolderInfo("application", "instance", "thread");
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), LEASE, info)
                .withWaitTime(Duration.ofMinutes(1));
    }

    Optional<LockGrant> tryAcquire(String name) throws Exception {
        return acquire(claim(name).withWaitTime(Duration.ZERO));
    }

    LockGrant acquire(String name) throws Exception {
        return acquire(claim(name)).orElseThrow();
    }

    /** Retries after errors, as the engine does. */
    LockGrant acquireWithRetries(String name) {
        LockClaim claim = claim(name);
        return await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> acquire(claim), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<LockGrant> acquire(LockClaim claim) throws Exception {
        return backend.acquire(claim).get(90, TimeUnit.SECONDS);
    }

    boolean release(LockGrant grant) throws Exception {
        return backend.release(grant.claim(), Duration.ZERO).get(10, TimeUnit.SECONDS);
    }

    BackendStatus check() throws Exception {
        return backend.check().get(10, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        backend.close();
    }
}
