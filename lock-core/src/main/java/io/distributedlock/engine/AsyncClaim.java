package io.distributedlock.engine;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Drives a {@link GroupClaim} without blocking. After each reply, it continues on a callback thread, because the
 * application's code must not run on a backend's thread.
 */
final class AsyncClaim<T> {

    private final GroupClaim claim;
    private final Acquirer acquirer;
    private final Function<List<LeaseHandle>, T> resultOf;
    private final ClaimFuture<T> granted = new ClaimFuture<>(this::withdraw);
    private volatile GroupClaim.@Nullable Wait pending;

    AsyncClaim(GroupClaim claim, Acquirer acquirer, Function<List<LeaseHandle>, T> resultOf) {
        this.claim = claim;
        this.acquirer = acquirer;
        this.resultOf = resultOf;
    }

    CompletableFuture<T> start() {
        advance();
        return granted;
    }

    /** Ends the wait for a reply or turn; {@link #advance} then releases everything. */
    private void withdraw() {
        GroupClaim.Wait wait = pending;
        if (wait != null) {
            wait.withdraw().run();
        }
    }

    private void advance() {
        try {
            if (granted.isSettled()) {
                claim.abandon(new CancellationException());
                return;
            }
            GroupClaim.Wait next = claim.advance();
            pending = next;
            if (next == null) {
                if (!granted.grant(resultOf.apply(claim.taken()))) {
                    DefaultLeaseGroup.releaseUnused(claim.taken());
                }
                return;
            }
            if (granted.isSettled()) {
                withdraw();
            }
            next.end().whenComplete((_, _) -> acquirer.listeners().callBack(this::advance));
        } catch (Throwable e) { // the caller waits for this future only
            claim.abandon(e);
            granted.refuse(e);
        }
    }
}
