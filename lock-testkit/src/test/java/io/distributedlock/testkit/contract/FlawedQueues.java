package io.distributedlock.testkit.contract;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Waits incorrectly, or grants a lock that is held. */
final class FlawedQueues {

    private static final Duration FOREVER = Duration.ofDays(1);

    private FlawedQueues() {}

    static LockBackend withdrawalLeavesTheQueueEntry(LockBackend backend) {
        Map<String, CompletableFuture<Optional<LockGrant>>> waiting = new ConcurrentHashMap<>();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                CompletableFuture<Optional<LockGrant>> reply =
                        super.acquire(claim).thenApply(granted -> granted);
                waiting.put(claim.holder(), reply);
                return reply;
            }

            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                CompletableFuture<Optional<LockGrant>> reply = waiting.get(claim.holder());
                return reply != null && reply.complete(Optional.empty())
                        ? CompletableFuture.completedFuture(false)
                        : super.release(claim, keep);
            }
        };
    }

    static LockBackend timeoutLeavesTheQueueEntry(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                if (claim.waitTime().isZero()) {
                    return super.acquire(claim);
                }
                CompletableFuture<Optional<LockGrant>> reply =
                        super.acquire(claim.withWaitTime(FOREVER)).thenApply(granted -> granted);
                in(claim.waitTime()).execute(() -> reply.complete(Optional.empty()));
                return reply;
            }
        };
    }

    static LockBackend releasesAfterTheNextClaim(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                return CompletableFuture.runAsync(() -> {}, in(Duration.ofMillis(50)))
                        .thenCompose(_ -> super.release(claim, keep));
            }
        };
    }

    static LockBackend missedWakeUp(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                CompletableFuture<Optional<LockGrant>> reply = super.acquire(claim);
                if (claim.waitTime().isZero() || reply.isDone()) {
                    return reply;
                }
                // The waiter is not notified: it polls again when its wait time has elapsed.
                return reply.thenCompose(granted -> granted.isEmpty()
                        ? CompletableFuture.completedFuture(granted)
                        : CompletableFuture.supplyAsync(() -> granted, in(claim.waitTime())));
            }
        };
    }

    static LockBackend waitTimeCutShort(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return super.acquire(claim.withWaitTime(claim.waitTime().dividedBy(2)));
            }
        };
    }

    static LockBackend waitTimeIgnored(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return super.acquire(claim.waitTime().isZero() ? claim : claim.withWaitTime(FOREVER));
            }
        };
    }

    static LockBackend zeroWaits(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return super.acquire(claim.waitTime().isZero() ? claim.withWaitTime(FOREVER) : claim);
            }
        };
    }

    static LockBackend grantsWhenCrowded(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                // Only contention shows this flaw: a claim with others ahead of it treats the lock as free.
                if (claim.name().matches(".*-[0-2]")
                        && store.inspect(claim.name()).join().waiters().size() > 0) {
                    return store.acquire(named(claim, claim.name() + "'", claim.holder()))
                            .thenApply(granted -> granted.map(grant -> new LockGrant(
                                    claim, grant.token(), grant.tokens(), grant.validFromNanos(), grant.lease())));
                }
                return super.acquire(claim);
            }

            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                return super.release(named(claim, claim.name() + "'", claim.holder()), keep)
                        .thenCombine(super.release(claim, keep), (crowd, own) -> crowd || own);
            }
        };
    }

    static LockBackend queueJumping(LockBackend backend) {
        Map<String, LockClaim> second = new ConcurrentHashMap<>();
        Map<String, CompletableFuture<Optional<LockGrant>>> jumped = new ConcurrentHashMap<>();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                int before = store.inspect(claim.name()).join().waiters().size();
                CompletableFuture<Optional<LockGrant>> reply = super.acquire(claim);
                if (before == 1 && !reply.isDone()) {
                    second.put(claim.name(), claim);
                    return reply.thenCompose(granted -> {
                        CompletableFuture<Optional<LockGrant>> later = jumped.remove(claim.holder());
                        return later == null ? CompletableFuture.completedFuture(granted) : later;
                    });
                }
                LockClaim victim = before >= 3 ? second.remove(claim.name()) : null;
                if (victim != null) {
                    CompletableFuture<Optional<LockGrant>> later = new CompletableFuture<>();
                    jumped.put(victim.holder(), later);
                    store.release(victim, Duration.ZERO).join();
                    store.acquire(victim).thenAccept(later::complete);
                }
                return reply;
            }
        };
    }
}
