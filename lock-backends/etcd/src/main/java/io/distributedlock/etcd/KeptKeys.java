package io.distributedlock.etcd;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The keys of locks that are kept for their {@code minHoldTime}. An instance that shuts down can no longer delete them
 * on time, and its session may end much later. Keys that are kept beyond it stay with the session: etcd restarts each
 * lease at an election, so a long one might never end.
 */
record KeptKeys(EtcdConnection connection, OwnKeys own, ClaimTransactions claims, Duration sessionTime) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Attaches the keys to etcd leases that expire with their time, the soonest first. Blocks for up to 3 s. */
    void leaveToEtcd() {
        long now = System.nanoTime();
        Map<Long, List<OwnKey>> bySecondsLeft = new TreeMap<>();
        for (OwnKey key : own.all()) {
            Long until = key.keptUntilNanos;
            if (until != null && until - now < sessionTime.toNanos()) {
                long seconds = Math.max(1, TimeUnit.NANOSECONDS.toSeconds(until - now + 999_999_999));
                bySecondsLeft.computeIfAbsent(seconds, _ -> new ArrayList<>()).add(key);
            }
        }
        try {
            for (Map.Entry<Long, List<OwnKey>> alike : bySecondsLeft.entrySet()) {
                List<OwnKey> keys = alike.getValue();
                // A lease for each batch: with a login, etcd checks each write against all keys of its lease.
                for (int from = 0; from < keys.size(); from += KeyMover.BATCH_SIZE) {
                    attach(keys.subList(from, Math.min(keys.size(), from + KeyMover.BATCH_SIZE)), alike.getKey())
                            .get(now + TIMEOUT.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (ExecutionException | TimeoutException _) {
            // The remaining keys expire with the session.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletableFuture<?> attach(List<OwnKey> keys, long seconds) {
        return connection
                .sendHedged(client -> client.getLeaseClient().grant(seconds))
                .thenCompose(lease -> CompletableFuture.allOf(keys.stream()
                        .map(key -> claims.disown(key, lease.getID()))
                        .toArray(CompletableFuture[]::new)));
    }
}
