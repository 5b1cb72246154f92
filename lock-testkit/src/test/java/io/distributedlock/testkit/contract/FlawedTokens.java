package io.distributedlock.testkit.contract;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Issues tokens that do not order grants. */
final class FlawedTokens {

    /** Keyed by lock name. Static, so that the tokens of both clients restart together. */
    private static final Map<String, Long> UNRELEASED = new ConcurrentHashMap<>();

    private static final Map<String, Long> OFFSETS = new ConcurrentHashMap<>();

    private FlawedTokens() {}

    static LockBackend retryRaisesTheToken(LockBackend backend) {
        Map<String, Long> attempts = new ConcurrentHashMap<>();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return super.acquire(claim)
                        .thenApply(granted -> granted.map(grant ->
                                withToken(grant, grant.token() + attempts.merge(claim.holder(), 1L, Long::sum) - 1)));
            }
        };
    }

    /** Each range of an exclusive lock starts one above the previous one, however much time has passed in between. */
    static LockBackend rangesOverlap(LockBackend backend) {
        Map<String, Long> starts = new ConcurrentHashMap<>();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                if (claim.tokens() == 1 || claim.mode() != LockMode.EXCLUSIVE) {
                    return super.acquire(claim);
                }
                return super.acquire(claim)
                        .thenApply(granted -> granted.map(grant ->
                                withToken(grant, starts.merge(claim.name(), grant.token(), (last, _) -> last + 1))));
            }
        };
    }

    static LockBackend forcedReleaseReturnsAStaleToken(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Long> forceRelease(String name) {
                return super.forceRelease(name).thenApply(_ -> 1L);
            }
        };
    }

    static LockBackend tokensRestart(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return super.acquire(claim).thenApply(granted -> granted.map(this::counted));
            }

            private LockGrant counted(LockGrant grant) {
                String name = grant.claim().name();
                Long unreleased = UNRELEASED.put(name, grant.token());
                if (unreleased != null && unreleased != grant.token()) {
                    OFFSETS.put(name, grant.token() - 1);
                }
                return withToken(grant, grant.token() - OFFSETS.getOrDefault(name, 0L));
            }

            @Override
            Renewal renew(LockGrant grant) {
                long offset = OFFSETS.getOrDefault(grant.claim().name(), 0L);
                return super.renew(withToken(grant, grant.token() + offset));
            }

            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                if (holderOf(claim.name())
                        .filter(it -> it.holder().equals(claim.holder()))
                        .isPresent()) {
                    UNRELEASED.remove(claim.name());
                }
                return super.release(claim, keep);
            }
        };
    }
}
