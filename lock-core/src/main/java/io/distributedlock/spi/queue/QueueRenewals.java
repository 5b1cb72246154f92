package io.distributedlock.spi.queue;

import io.distributedlock.internal.Durations;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.Alarms.Alarm;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Renews the leases of a {@link QueueBackend}, in batches for each stripe. */
final class QueueRenewals {

    /** How long successful renewals wait for the others of the same request, which the engine then retries. */
    private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(1);

    private final QueueBackend backend;

    QueueRenewals(QueueBackend backend) {
        this.backend = backend;
    }

    CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        List<CompletableFuture<Renewal>> renewals =
                grants.stream().map(this::enqueueRenewal).toList();
        Map<QueueStripe, SortedSet<String>> names = new LinkedHashMap<>();
        for (LockGrant grant : grants) {
            String name = grant.claim().name();
            names.computeIfAbsent(backend.stripe(name), _ -> new TreeSet<>()).add(name);
        }
        names.forEach((stripe, sorted) -> {
            List<String> all = List.copyOf(sorted);
            for (int from = 0; from < all.size(); from += PendingChanges.BATCH_SIZE) {
                stripe.renew(all.subList(from, Math.min(all.size(), from + PendingChanges.BATCH_SIZE)));
            }
        });
        CompletableFuture<Void> replies = CompletableFuture.allOf(renewals.toArray(CompletableFuture[]::new));
        // The connection of one stripe may hang. The timeout starts at the first success, so a slow store still renews.
        CompletableFuture<Renewal> first = new CompletableFuture<>();
        renewals.forEach(renewal -> renewal.thenAccept(result -> {
            if (result instanceof Renewal.Renewed) {
                first.complete(result);
            }
        }));
        first.thenRun(() -> {
            Alarm late = backend.alarms().set(BATCH_TIMEOUT.toNanos(), () -> replies.complete(null));
            replies.thenRun(late::cancel);
        });
        Renewal unknown =
                new Renewal.Unknown(new TimeoutException("No reply within " + Durations.format(BATCH_TIMEOUT)));
        return replies.thenApply(
                _ -> renewals.stream().map(renewal -> renewal.getNow(unknown)).toList());
    }

    private CompletableFuture<Renewal> enqueueRenewal(LockGrant grant) {
        LockClaim claim = grant.claim();
        QueueStripe stripe = backend.stripe(claim.name());
        return stripe.enqueue(claim.name(), new Renew(grant)).handle((outcome, failure) -> {
            if (failure != null) {
                return new Renewal.Unknown(Causes.unwrap(failure));
            }
            return outcome.value()
                    ? new Renewal.Renewed(outcome.sentNanos(), claim.leaseTime())
                    : new Renewal.NotHeld();
        });
    }

    /** @param grant what to renew */
    private record Renew(LockGrant grant) implements QueueChange.Step<Boolean> {

        @Override
        public Boolean apply(LockQueue queue, long now) {
            return queue.renew(grant, now);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }

        /** Kept short, because the other leases of the batch wait for the reply. */
        @Override
        public Duration lockedTimeout() {
            return Duration.ofMillis(100);
        }
    }
}
