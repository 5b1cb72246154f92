package io.distributedlock.internal.lease;

import io.distributedlock.Lease;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.internal.BatchScope;
import io.distributedlock.internal.Blocking;
import io.distributedlock.internal.store.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Releases several leases in one round trip, in reverse order. Large groups are sent in batches, so that requests for
 * other locks do not queue behind all of them. If the store does not reply to a batch, the rest is sent immediately.
 */
public final class GroupRelease {

    /** The maximum number of requests that one call has in flight. */
    public static final int AT_ONCE = 256;

    /** A lease that can send its release without waiting for the reply yet. */
    public interface TwoSteps {

        /** Sends the release. The result does the rest of {@link Lease#release}, and must be called once. */
        Supplier<ReleaseOutcome> startRelease();
    }

    private GroupRelease() {}

    /** As {@link Lease#release} for each. */
    public static void release(List<? extends Lease> leases) {
        int left = leases.size();
        boolean replies = true;
        while (left > 0) {
            int end = replies ? Math.max(0, left - AT_ONCE) : 0;
            List<Supplier<ReleaseOutcome>> sent = sendInReverse(leases.subList(end, left), GroupRelease::start);
            left = end;
            for (Supplier<ReleaseOutcome> reply : sent) {
                replies &= reply.get() != ReleaseOutcome.UNKNOWN;
            }
        }
    }

    private static Supplier<ReleaseOutcome> start(Lease lease) {
        return lease instanceof TwoSteps steps ? steps.startRelease() : lease::release;
    }

    @SuppressWarnings("MixedMutabilityReturnType") // callers only read it
    private static <T> List<T> sendInReverse(List<? extends Lease> leases, Function<Lease, T> release) {
        if (leases.size() == 1) {
            return List.of(release.apply(leases.getFirst())); // does not queue with the requests of large calls
        }
        List<T> sent = new ArrayList<>();
        BatchScope.send(() -> {
            leases.reversed().forEach(lease -> sent.add(release.apply(lease)));
        });
        return sent;
    }

    /** As {@link Lease#releaseAsync} for each. Completes when all have their outcome. */
    public static CompletableFuture<Void> releaseAsync(List<? extends Lease> leases) {
        return releaseAsync(leases, AT_ONCE);
    }

    private static CompletableFuture<Void> releaseAsync(List<? extends Lease> leases, int batchSize) {
        int end = Math.max(0, leases.size() - batchSize);
        List<CompletableFuture<ReleaseOutcome>> sent =
                sendInReverse(leases.subList(end, leases.size()), GroupRelease::send);
        CompletableFuture<Void> batch = CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new));
        if (end == 0) {
            return batch;
        }
        // A batch that is already complete did not wait for the store, so it cannot throttle the next one.
        boolean isPaced = !batch.isDone();
        return batch.handle((_, failure) -> failure == null
                        && sent.stream().noneMatch(reply -> Blocking.join(reply) == ReleaseOutcome.UNKNOWN))
                .thenCompose(replies -> releaseAsync(leases.subList(0, end), isPaced && replies ? AT_ONCE : end))
                .thenCompose(_ -> batch);
    }

    private static CompletableFuture<ReleaseOutcome> send(Lease lease) {
        return Requests.send(() -> lease.releaseAsync().toCompletableFuture());
    }
}
