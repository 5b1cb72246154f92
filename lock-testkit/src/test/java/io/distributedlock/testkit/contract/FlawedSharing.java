package io.distributedlock.testkit.contract;

import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Miscounts shared holders, or admits them when it must not. */
final class FlawedSharing {

    /** The names of locks whose writer gave up. Static, so that both clients share them. */
    private static final Set<String> ABANDONED = ConcurrentHashMap.newKeySet();

    private FlawedSharing() {}

    private static boolean isShared(LockClaim claim) {
        return claim.mode() == LockMode.SHARED;
    }

    /** Diverts some claims to a separate lock in the store. */
    private abstract static class Diverting extends ForwardingBackend {

        private final Map<String, String> names = new ConcurrentHashMap<>();

        Diverting(LockBackend store) {
            super(store);
        }

        /** Returns the lock to request. */
        abstract String nameFor(LockClaim claim);

        private LockClaim moved(LockClaim claim) {
            return named(claim, names.getOrDefault(claim.holder(), claim.name()), claim.holder());
        }

        @Override
        public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
            if (isShared(claim)) {
                names.computeIfAbsent(claim.holder(), _ -> nameFor(claim));
            }
            return super.acquire(moved(claim))
                    .thenApply(granted -> granted.map(grant -> new LockGrant(
                            claim, grant.token(), grant.tokens(), grant.validFromNanos(), grant.lease())));
        }

        @Override
        Renewal renew(LockGrant grant) {
            return super.renew(new LockGrant(
                    moved(grant.claim()), grant.token(), grant.tokens(), grant.validFromNanos(), grant.lease()));
        }

        @Override
        public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
            return super.release(moved(claim), keep);
        }
    }

    static LockBackend readerAlongsideWriter(LockBackend backend) {
        return new Diverting(backend) {
            @Override
            String nameFor(LockClaim claim) {
                boolean isWritten = holderOf(claim.name())
                        .filter(holder -> holder.mode() == LockMode.EXCLUSIVE)
                        .isPresent();
                return isWritten ? claim.name() + "'" : claim.name();
            }
        };
    }

    static LockBackend readerPassesAWaitingWriter(LockBackend backend) {
        return new Diverting(backend) {
            @Override
            String nameFor(LockClaim claim) {
                LockInfo info = store.inspect(claim.name()).join();
                boolean isRead = info.holders().stream().anyMatch(holder -> holder.mode() == LockMode.SHARED);
                return isRead && info.waiters().size() > 0 ? claim.name() + "'" : claim.name();
            }
        };
    }

    static LockBackend permitsCountedPerClient(LockBackend backend) {
        String client = "'" + System.identityHashCode(backend);
        return new Diverting(backend) {
            @Override
            String nameFor(LockClaim claim) {
                return claim.permits() > 0 ? claim.name() + client : claim.name();
            }
        };
    }

    static LockBackend permitsOfTheFirst(LockBackend backend) {
        Map<String, Integer> permits = new ConcurrentHashMap<>();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                if (claim.permits() == 0) {
                    return super.acquire(claim);
                }
                int first = permits.computeIfAbsent(claim.name(), _ -> claim.permits());
                return super.acquire(claim.shared(first));
            }
        };
    }

    /** Simulates a single expiry time for the whole lock, which only ever increases. */
    static LockBackend readersLiveAsLongAsTheLongestLease(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                LockClaim longer = isShared(claim) ? claim.withLeaseTime(Duration.ofMinutes(1)) : claim;
                return super.acquire(longer)
                        .thenApply(granted -> granted.map(grant -> new LockGrant(
                                claim, grant.token(), grant.tokens(), grant.validFromNanos(), claim.leaseTime())));
            }
        };
    }

    static LockBackend twoEntriesForAReader(LockBackend backend) {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                boolean again = isShared(claim) && !seen.add(claim.holder());
                return again ? super.acquire(named(claim, claim.name(), claim.holder() + "'")) : super.acquire(claim);
            }
        };
    }

    static LockBackend readersSleepOnWhenAWriterGivesUp(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                CompletableFuture<Optional<LockGrant>> reply = super.acquire(claim);
                return reply.isDone() || !isShared(claim)
                        ? reply
                        : reply.thenCompose(granted -> ABANDONED.contains(claim.name())
                                ? CompletableFuture.supplyAsync(() -> granted, in(claim.waitTime()))
                                : CompletableFuture.completedFuture(granted));
            }

            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                boolean isHeld = store.inspect(claim.name()).join().holders().stream()
                        .anyMatch(holder -> holder.holder().equals(claim.holder()));
                if (!isHeld && !isShared(claim)) {
                    ABANDONED.add(claim.name());
                }
                return super.release(claim, keep);
            }
        };
    }

    static LockBackend forcedReleaseOfOneReader(LockBackend backend) {
        return new ForwardingBackend(backend) {
            @Override
            public CompletableFuture<Long> forceRelease(String name) {
                LockInfo info = store.inspect(name).join();
                if (info.holders().size() < 2) {
                    return super.forceRelease(name);
                }
                long token = 1
                        + info.holders().stream()
                                .mapToLong(LockInfo.Holder::fencingToken)
                                .max()
                                .orElseThrow();
                LockInfo.Holder first = info.holders().get(0);
                LockClaim claim = LockClaim.exclusive(name, first.holder(), Duration.ZERO, first.info());
                return super.release(claim, Duration.ZERO).thenApply(_ -> token);
            }
        };
    }
}
