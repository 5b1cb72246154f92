package io.distributedlock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Inspects locks, and removes their holders for a forced release. */
final class LockInspector {

    /** The limit on rereading a queue whose holders leave before their nodes can be read. */
    private static final int MAX_READS = 100;

    private final Requests requests;
    private final LockPaths paths;

    LockInspector(Requests requests, LockPaths paths) {
        this.requests = requests;
        this.paths = paths;
    }

    CompletableFuture<LockInfo> inspect(String name) {
        return inspect(name, 1);
    }

    private CompletableFuture<LockInfo> inspect(String name, int attempt) {
        return queue(name, Requests::sync)
                .thenCompose(queue -> read(queue.holders(), LockInspector::holder)
                        .thenCombine(
                                read(queue.waiters(), LockInspector::waiter),
                                (holders, waiters) -> new LockInfo(name, holders, waiters))
                        .thenCompose(lock -> {
                            boolean haveAllLeft =
                                    lock.holders().isEmpty() && !queue.holders().isEmpty();
                            return haveAllLeft && attempt < MAX_READS
                                    ? inspect(name, attempt + 1)
                                    : CompletableFuture.completedFuture(lock);
                        }));
    }

    /** Builds a holder or a waiter from a claim's node. */
    private interface Description<T> {

        T of(ClaimPath claim, Stat stat, @Nullable HolderInfo info);
    }

    /** Skips claims that have left in the meantime. */
    private <T> CompletableFuture<List<T>> read(List<ClaimPath> claims, Description<T> description) {
        List<CompletableFuture<Optional<T>>> reads = claims.stream()
                .map(claim -> requests.read(claim.path()).thenApply(reply -> describe(claim, reply, description)))
                .toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .thenApply(_ ->
                        reads.stream().flatMap(read -> read.join().stream()).toList());
    }

    private static <T> Optional<T> describe(ClaimPath claim, Reply reply, Description<T> description) {
        Stat stat = reply.stat();
        byte[] data = reply.data();
        return stat == null || data == null
                ? Optional.empty()
                : Optional.of(description.of(claim, stat, HolderInfo.decoded(new String(data, UTF_8))));
    }

    private static LockInfo.Holder holder(ClaimPath claim, Stat stat, @Nullable HolderInfo info) {
        return new LockInfo.Holder(
                HolderId.read(claim.holderId()),
                FencingTokens.first(stat.getCzxid()),
                claim.place().mode(),
                Instant.ofEpochMilli(stat.getCtime()),
                info);
    }

    private static LockInfo.Waiter waiter(ClaimPath claim, Stat stat, @Nullable HolderInfo info) {
        return new LockInfo.Waiter(
                HolderId.read(claim.holderId()), claim.place().mode(), Instant.ofEpochMilli(stat.getCtime()), info);
    }

    /**
     * Deletes the holders' nodes and returns a token above all of theirs; empty if there was no holder, or the last one
     * has just left.
     */
    CompletableFuture<Optional<Long>> removeHolders(String name) {
        return queue(name, Requests::confirm).thenCompose(queue -> {
            List<ClaimPath> holders = queue.holders();
            if (holders.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            // The last holder was created last, so it has the greatest token.
            return requests.stat(holders.getLast().path()).thenCompose(reply -> {
                Stat stat = reply.stat();
                // The deletes may find nothing: a client that retries may have deleted the nodes already.
                return stat == null
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : requests.deleteAll(holders)
                                .thenApply(_ -> Optional.of(FencingTokens.forced(stat.getCzxid())));
            });
        });
    }

    /** @param first the request that brings the server up to date before the read */
    private CompletableFuture<ClaimQueue> queue(
            String name, BiFunction<Requests, String, CompletableFuture<Reply>> first) {
        String lock = paths.lock(name);
        CompletableFuture<Reply> upToDate = first.apply(requests, lock);
        return requests.children(lock).thenCombine(upToDate, (seen, _) -> new ClaimQueue(lock, seen.children()));
    }
}
