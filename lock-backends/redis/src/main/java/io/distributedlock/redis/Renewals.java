package io.distributedlock.redis;

import static java.util.Comparator.comparing;
import static java.util.function.Function.identity;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.distributedlock.LockMode;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.redis.internal.connection.RedisTimeouts;
import io.distributedlock.redis.internal.connection.Timing;
import io.distributedlock.redis.internal.server.RedisServers;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.RedisException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Renews many leases in batches: few round trips, and no script that blocks the server for long. */
final class Renewals {

    private static final int BATCH = 200;

    /** The batch size where a script may touch only one lock, as in a Cluster or behind a sharding proxy. */
    private static final int SINGLE = 1;

    private static final Renewal NOT_HELD = new Renewal.NotHeld();
    private static final Renewal SILENT =
            new Renewal.Unknown(new RedisException("The server of this lock did not reply while others did"));

    /** The settings shared by all grants in one script call. */
    private record Terms(LockMode mode, Duration leaseTime, Duration lockDelay, Duration minHold) {}

    private final LockScripts scripts;
    private final Reclaims reclaims;
    private final Timing timing;
    private final List<LockGrant> grants;
    private final AtomicReferenceArray<Renewal> results;

    private Renewals(LockScripts scripts, Reclaims reclaims, Timing timing, List<LockGrant> grants) {
        this.scripts = scripts;
        this.reclaims = reclaims;
        this.timing = timing;
        this.grants = grants;
        this.results = new AtomicReferenceArray<>(
                Collections.nCopies(grants.size(), SILENT).toArray(Renewal[]::new));
    }

    /** Returns a result for each grant, in their order. */
    static CompletableFuture<List<Renewal>> renew(
            LockScripts scripts, Reclaims reclaims, Timing timing, List<LockGrant> grants, RedisServers servers) {
        Supplier<CompletableFuture<List<Renewal>>> singly =
                () -> new Renewals(scripts, reclaims, timing, grants).send(SINGLE);
        if (!servers.allowsCrossSlot()) {
            return singly.get();
        }
        CompletableFuture<List<Renewal>> renewed = new Renewals(scripts, reclaims, timing, grants).send(BATCH);
        return renewed.handle((_, _) -> servers.allowsCrossSlot() ? renewed : singly.get())
                .thenCompose(identity());
    }

    private CompletableFuture<List<Renewal>> send(int size) {
        Map<Terms, List<Integer>> alike = IntStream.range(0, grants.size())
                .boxed()
                .collect(groupingBy(this::terms, LinkedHashMap::new, toList()));
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (List<Integer> indexes : alike.values()) {
            for (int from = 0; from < indexes.size(); from += size) {
                sent.add(send(indexes.subList(from, Math.min(indexes.size(), from + size))));
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new));
        if (size == SINGLE && sent.size() > 1) {
            // An unresponsive server must not delay the other servers' results until those leases expire.
            Duration shortest =
                    Collections.min(alike.keySet(), comparing(Terms::leaseTime)).leaseTime();
            timing.onTimeout(all, RedisTimeouts.ofRenewals(shortest), () -> all.complete(null));
        }
        return all.handle((_, failure) -> outcome(failure)).thenCompose(identity());
    }

    private Terms terms(int index) {
        LockClaim claim = grants.get(index).claim();
        return new Terms(claim.mode(), claim.leaseTime(), claim.lockDelay(), claim.minHold());
    }

    /** @param indexes the indexes of grants with the same terms */
    private CompletableFuture<?> send(List<Integer> indexes) {
        List<LockGrant> batch = indexes.stream().map(grants::get).toList();
        AtomicLong sentNanos = new AtomicLong();
        CompletableFuture<String> held = scripts.renew(batch, () -> sentNanos.set(timing.nanoTime()))
                .thenCompose(renewed -> reclaims.restore(batch, renewed));
        return held.whenComplete((flags, failure) -> {
            Renewal result = failure == null
                    ? new Renewal.Renewed(
                            sentNanos.get(), batch.getFirst().claim().leaseTime())
                    : new Renewal.Unknown(Causes.unwrap(failure));
            for (int i = 0; i < indexes.size(); i++) {
                results.set(indexes.get(i), failure != null || flags.charAt(i) == '1' ? result : NOT_HELD);
            }
        });
    }

    /** Fails only if the outcome of every renewal is unknown. */
    private CompletableFuture<List<Renewal>> outcome(@Nullable Throwable failure) {
        List<Renewal> renewals =
                IntStream.range(0, grants.size()).mapToObj(results::get).toList();
        return failure != null && renewals.stream().allMatch(Renewal.Unknown.class::isInstance)
                ? CompletableFuture.failedFuture(Causes.unwrap(failure))
                : CompletableFuture.completedFuture(renewals);
    }
}
