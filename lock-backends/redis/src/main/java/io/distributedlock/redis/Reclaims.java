package io.distributedlock.redis;

import io.distributedlock.redis.internal.connection.GracePeriod;
import io.distributedlock.redis.internal.connection.Timing;
import io.distributedlock.redis.internal.server.RedisServers;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Restores the grants that a renewal did not find, if their server has restarted or was replaced (ADR 0046). */
final class Reclaims {

    private final LockScripts scripts;
    private final RedisServers servers;
    private final Timing timing;

    /** The holders whose release has not begun. A reclaim that followed a release would block the lock for a lease. */
    private final Set<String> holders = ConcurrentHashMap.newKeySet();

    Reclaims(LockScripts scripts, RedisServers servers, Timing timing) {
        this.scripts = scripts;
        this.servers = servers;
        this.timing = timing;
    }

    void granted(LockClaim claim) {
        holders.add(claim.holder());
    }

    /** Must be called before the release is sent. */
    void releasing(LockClaim claim) {
        holders.remove(claim.holder());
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
                : servers.gracePeriodOf(grants.get(0).claim().name());
        if (grace == null) {
            return CompletableFuture.completedFuture(renewed);
        }
        return grace.whenServerIsKnown().thenCompose(known -> {
            List<Integer> missing = IntStream.range(0, grants.size())
                    .filter(i -> renewed.charAt(i) == '0'
                            && grace.hasBegunSince(grants.get(i).validFromNanos()))
                    .boxed()
                    .toList();
            return missing.isEmpty()
                    ? CompletableFuture.completedFuture(renewed)
                    : scripts.reclaim(missing.stream().map(grants::get).toList(), holders::contains, timing::nanoTime)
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
