package io.distributedlock.redis;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.UUID;

/** Claims and grants for tests. */
public final class TestClaims {

    private TestClaims() {}

    public static LockClaim claim(String name, Duration lease, Duration wait) {
        HolderInfo info = new HolderInfo("shop", "host:1", "main thread");
        return LockClaim.exclusive(name, UUID.randomUUID().toString(), lease, info)
                .withWaitTime(wait);
    }

    /** Returns the same grant, as if it had been made that much earlier. */
    static LockGrant aged(LockGrant grant, Duration age) {
        return new LockGrant(
                grant.claim(), grant.token(), grant.tokens(), grant.validFromNanos() - age.toNanos(), grant.lease());
    }
}
