package io.distributedlock.engine;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A store with one exclusive lock and a queue, which replies immediately. Minimal, because Lincheck traces every step.
 */
final class RacingStore implements LockBackend {

    private record Waiting(LockClaim claim, CompletableFuture<Optional<LockGrant>> reply) {}

    private final Queue<Waiting> queue = new ArrayDeque<>();
    private LockClaim holder;
    private long lastToken;

    @Override
    public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
        Waiting waiting = new Waiting(claim, new CompletableFuture<>());
        synchronized (this) {
            queue.add(waiting);
        }
        grantNext();
        return waiting.reply;
    }

    @Override
    public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
        boolean held;
        Waiting withdrawn = null;
        synchronized (this) {
            held = isHeldBy(claim);
            if (held) {
                holder = null;
            }
            for (Waiting waiting : queue) {
                if (waiting.claim.holder().equals(claim.holder())) {
                    withdrawn = waiting;
                }
            }
            queue.remove(withdrawn);
        }
        if (withdrawn != null) {
            withdrawn.reply.complete(Optional.empty());
        }
        grantNext();
        return CompletableFuture.completedFuture(held);
    }

    private void grantNext() {
        Waiting next;
        LockGrant grant;
        synchronized (this) {
            if (holder != null || queue.isEmpty()) {
                return;
            }
            next = queue.remove();
            holder = next.claim;
            grant = new LockGrant(holder, lastToken + 1, holder.tokens(), 0, holder.leaseTime());
            lastToken += holder.tokens();
        }
        next.reply.complete(Optional.of(grant));
    }

    private boolean isHeldBy(LockClaim claim) {
        return holder != null && holder.holder().equals(claim.holder());
    }

    synchronized boolean isHeldBy(LockGrant grant) {
        return isHeldBy(grant.claim());
    }

    synchronized boolean isFree() {
        return holder == null && queue.isEmpty();
    }

    @Override
    public synchronized CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        return CompletableFuture.completedFuture(grants.stream()
                .map(grant -> isHeldBy(grant.claim())
                        ? new Renewal.Renewed(0, grant.claim().leaseTime())
                        : (Renewal) new Renewal.NotHeld())
                .toList());
    }

    @Override
    public CompletableFuture<Long> forceRelease(String name) {
        synchronized (this) {
            holder = null;
        }
        grantNext();
        return CompletableFuture.completedFuture(lastToken);
    }

    @Override
    public CompletableFuture<LockInfo> inspect(String name) {
        return CompletableFuture.completedFuture(new LockInfo(name, List.of(), List.of()));
    }

    @Override
    public CompletableFuture<BackendStatus> check() {
        return CompletableFuture.completedFuture(new BackendStatus(Duration.ZERO, null, null, List.of()));
    }

    @Override
    public String description() {
        return "memory";
    }

    @Override
    public void close() {}
}
