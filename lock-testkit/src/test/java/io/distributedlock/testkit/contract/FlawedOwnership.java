package io.distributedlock.testkit.contract;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Does not check who owns a lock. */
final class FlawedOwnership {

    private FlawedOwnership() {}

    static LockBackend releaseWithoutOwnerCheck(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                LockClaim foreign = holderOf(claim.name())
                        .map(holder -> named(claim, claim.name(), holder.holder()))
                        .orElse(claim);
                return super.release(claim, keep)
                        .thenCombine(super.release(foreign, keep), (own, other) -> own || other);
            }
        };
    }

    static LockBackend renewalWithoutTokenCheck(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            Renewal renew(LockGrant grant) {
                return super.renew(holderOf(grant.claim().name())
                        .map(holder -> withToken(grant, holder.fencingToken()))
                        .orElse(grant));
            }
        };
    }

    static LockBackend renewalRevives(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            Renewal renew(LockGrant grant) {
                if (holderOf(grant.claim().name()).isPresent()) {
                    return super.renew(grant);
                }
                return acquire(grant.claim())
                        .join()
                        .<Renewal>map(again -> new Renewal.Renewed(again.validFromNanos(), again.lease()))
                        .orElseGet(Renewal.NotHeld::new);
            }
        };
    }

    static LockBackend renewalAlwaysSucceeds(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            Renewal renew(LockGrant grant) {
                long sent = System.nanoTime();
                return super.renew(grant) instanceof Renewal.Renewed renewed
                        ? renewed
                        : new Renewal.Renewed(sent, grant.claim().leaseTime());
            }
        };
    }

    static LockBackend renewalShortens(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            Renewal renew(LockGrant grant) {
                Duration lease = grant.claim().leaseTime();
                if (lease.compareTo(grant.lease()) < 0) {
                    in(lease).execute(() -> release(grant.claim(), Duration.ZERO));
                }
                return super.renew(grant);
            }
        };
    }

    static LockBackend oneLossFailsTheBatch(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
                return super.renew(grants)
                        .thenApply(renewals -> renewals.stream()
                                .map(renewal ->
                                        renewals.contains(new Renewal.NotHeld()) ? new Renewal.NotHeld() : renewal)
                                .toList());
            }
        };
    }

    static LockBackend keepIgnored(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                return super.release(claim, Duration.ZERO);
            }
        };
    }

    static LockBackend namesCollide(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return super.acquire(named(claim, claim.name().toLowerCase(Locale.ROOT), claim.holder()));
            }
        };
    }

    static LockBackend closingLeavesTheQueue(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public void close() {
                // Its claims keep waiting.
            }
        };
    }

    static LockBackend leaksWithManyNames(LockBackend backend) {
        Set<String> names = ConcurrentHashMap.newKeySet();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                names.add(claim.name());
                // Leaks only after many names: a lower threshold would fail every clause.
                if (names.size() == 150) {
                    store.acquire(named(claim, "trace", claim.holder())).join();
                }
                return super.acquire(claim);
            }
        };
    }

    /** As if a note were only a value that anyone can write. */
    static LockBackend notesWithoutTokenCheck(LockBackend store) {
        return new ForwardingBackend(store) {
            @Override
            public CompletableFuture<Boolean> leaveNote(String name, long token, String text) {
                return store.note(name, Long.MAX_VALUE >> 11)
                        .thenCompose(_ -> store.leaveNote(name, Long.MAX_VALUE >> 11, text));
            }
        };
    }
}
