package io.distributedlock.redis;

import io.distributedlock.redis.internal.connection.GracePeriod;
import io.distributedlock.redis.internal.connection.Timing;
import io.distributedlock.redis.internal.server.RedisServers;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Restores locks at a server that has restarted or was replaced (ADR 0046): grants that a renewal did not find, and
 * locks that are kept after their release.
 */
final class Reclaims {

    /** How many kept locks are remembered. Those that end first are forgotten. */
    private static final int MAX_KEPT = 1024;

    private record Kept(LockGrant grant, long endsNanos) {}

    private final LockScripts scripts;
    private final RedisServers servers;
    private final Timing timing;

    /** The holders whose release has not begun. A reclaim that followed a release would block the lock for a lease. */
    private final Map<String, LockGrant> holders = new ConcurrentHashMap<>();

    private final Queue<Kept> kept =
            new PriorityBlockingQueue<>(1, (one, other) -> Long.signum(one.endsNanos - other.endsNanos));

    Reclaims(LockScripts scripts, RedisServers servers, Timing timing) {
        this.scripts = scripts;
        this.servers = servers;
        this.timing = timing;
    }

    void granted(LockGrant grant) {
        holders.put(grant.claim().holder(), grant);
    }

    /** Must be called before the release is sent. */
    void releasing(LockClaim claim, Duration keep) {
        LockGrant grant = holders.remove(claim.holder());
        if (grant != null && keep.isPositive()) {
            kept.add(new Kept(grant, timing.nanoTime() + keep.toNanos()));
            if (kept.size() > MAX_KEPT) {
                kept.poll();
            }
        }
    }

    /** Called if a release that should keep its lock has not found it. It may have overtaken the reclaim. */
    void notKept(LockClaim claim) {
        GracePeriod grace = servers.gracePeriodOf(claim.name());
        if (grace != null) {
            grace.whenServerIsKnown()
                    .thenRun(() -> keepAgain(grant -> grant.claim().holder().equals(claim.holder())
                            && grace.hasBegunSince(grant.validFromNanos())));
        }
    }

    /** @param token greater than those of the grants that this instance has forcibly released */
    void forced(String name, long token) {
        Predicate<LockGrant> hasEnded = grant -> grant.claim().name().equals(name) && grant.token() < token;
        holders.values().removeIf(hasEnded);
        kept.removeIf(lock -> hasEnded.test(lock.grant));
    }

    /** Restores the kept locks that match. */
    void keepAgain(Predicate<LockGrant> which) {
        long now = timing.nanoTime();
        kept.stream()
                .filter(lock -> lock.endsNanos - now > 0 && which.test(lock.grant))
                .forEach(lock -> scripts.keepAgain(lock.grant, lock.endsNanos, timing::nanoTime));
    }

    /**
     * Returns the result of a renewal, with a 1 for each grant that was restored.
     *
     * @param grants the grants of one server
     * @param renewed see {@link LockScripts#renew}
     */
    CompletableFuture<String> restore(List<LockGrant> grants, String renewed) {
        GracePeriod grace = renewed.indexOf('0') < 0
                ? null
                : servers.gracePeriodOf(grants.getFirst().claim().name());
        if (grace == null) {
            return CompletableFuture.completedFuture(renewed);
        }
        return grace.whenServerIsKnown().thenCompose(_ -> {
            List<Integer> missing = IntStream.range(0, grants.size())
                    .filter(i -> renewed.charAt(i) == '0'
                            && grace.hasBegunSince(grants.get(i).validFromNanos()))
                    .boxed()
                    .toList();
            return missing.isEmpty()
                    ? CompletableFuture.completedFuture(renewed)
                    : scripts.reclaim(
                                    missing.stream().map(grants::get).toList(), holders::containsKey, timing::nanoTime)
                            .thenApply(restored -> merged(renewed, missing, restored));
        });
    }

    private static String merged(String renewed, List<Integer> missing, String restored) {
        StringBuilder all = new StringBuilder(renewed);
        for (int i = 0; i < missing.size(); i++) {
            all.setCharAt(missing.get(i), restored.charAt(i));
        }
        return all.toString();
    }
}
