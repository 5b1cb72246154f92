package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.LockMode;
import io.distributedlock.etcd.TransactionBatches.Reply;
import io.distributedlock.etcd.TransactionBatches.Transaction;
import io.distributedlock.internal.store.Place;
import io.distributedlock.spi.LockClaim;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.GetOption.SortOrder;
import io.etcd.jetcd.options.GetOption.SortTarget;
import io.etcd.jetcd.options.PutOption;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes, reads and deletes the keys of claims, each in one transaction. */
final class ClaimTransactions {

    /** How many keys an exclusive claim reads: its own, and those directly ahead of it. */
    static final int WINDOW = 8;

    private static final GetOption QUEUE = byCreation(SortOrder.ASCEND).build();
    private static final GetOption FIRST =
            byCreation(SortOrder.ASCEND).withLimit(1).build();
    private static final GetOption LAST =
            byCreation(SortOrder.DESCEND).withLimit(WINDOW).build();

    private final EtcdConnection connection;
    private final TransactionBatches batches;
    private final OwnKeys own;

    /** Deletions in flight, by lock. */
    private final Map<String, CompletableFuture<?>> deletions = new ConcurrentHashMap<>();

    ClaimTransactions(EtcdConnection connection, OwnKeys own) {
        this.connection = connection;
        this.batches = new TransactionBatches(connection);
        this.own = own;
    }

    private static GetOption.Builder byCreation(SortOrder order) {
        return GetOption.builder()
                .isPrefix(true)
                .withSortField(SortTarget.CREATE)
                .withSortOrder(order);
    }

    private static boolean isExclusive(LockClaim claim) {
        return claim.mode() == LockMode.EXCLUSIVE;
    }

    /** The first key alone determines whether an exclusive claim holds the lock, or would get it. */
    private static GetOption deciding(LockClaim claim) {
        return isExclusive(claim) ? FIRST : QUEUE;
    }

    /** @param lock the key prefix of the lock */
    CompletableFuture<QueueSnapshot> read(String lock) {
        return read(lock, QUEUE);
    }

    /** Returns whether a new claim would be granted immediately. */
    CompletableFuture<Boolean> hasRoomFor(String lock, LockClaim claim) {
        return read(lock, deciding(claim))
                .thenApply(queue -> queue.hasRoomFor(new Place(claim.mode(), claim.permits())));
    }

    /** Reads an exclusive claim whose revision is known, and the claims directly ahead of it. */
    CompletableFuture<QueueSnapshot> readUpTo(OwnKey claim) {
        GetOption window = byCreation(SortOrder.DESCEND)
                .withMaxCreateRevision(claim.created)
                .withLimit(WINDOW)
                .build();
        return connection
                .send(client -> client.getKVClient().get(bytes(claim.lock), window))
                .thenApply(reply ->
                        QueueSnapshot.ofNewestFirst(reply, reply.getHeader().getRevision(), true));
    }

    private CompletableFuture<QueueSnapshot> read(String lock, GetOption option) {
        return connection
                .send(client -> client.getKVClient().get(bytes(lock), option))
                .thenApply(reply -> QueueSnapshot.of(reply, reply.getHeader().getRevision()));
    }

    /** Enqueues the claim unless it is already queued, and reads the queue: only its tail for a new exclusive claim. */
    CompletableFuture<QueueSnapshot> enter(OwnKey claim, long lease) {
        claim.forgetRevision();
        Op queue = Op.get(bytes(claim.lock), QUEUE);
        boolean exclusive = isExclusive(claim.claim);
        List<Op> write = List.of(
                put(claim, ClaimKey.value(claim.claim), lease), exclusive ? Op.get(bytes(claim.lock), LAST) : queue);
        return batches.commit(new Transaction(claim.lock, lease, createdIn(claim.key, 0), write, List.of(queue)))
                .thenApply(reply -> exclusive && reply.succeeded() ? endOfQueue(reply) : queueOf(reply));
    }

    private static QueueSnapshot endOfQueue(Reply reply) {
        GetResponse last = reply.reads().getFirst();
        return QueueSnapshot.ofNewestFirst(last, reply.revision(), last.getKvs().size() >= WINDOW);
    }

    /** Deletes a claim of this instance. Returns whether it existed and held the lock. */
    CompletableFuture<Boolean> delete(OwnKey claim) {
        CompletableFuture<Boolean> deleted =
                claim.deleteOnce(() -> sendDeletion(claim).whenComplete((_, failure) -> {
                    if (failure == null) {
                        own.remove(claim);
                    }
                }));
        CompletableFuture<?> all = deletions.merge(claim.lock, deleted, CompletableFuture::allOf);
        all.whenComplete((_, _) -> deletions.remove(claim.lock, all));
        return deleted;
    }

    /** Reads the revision first if no reply has reported it: the value is the same for all attempts of a claim. */
    private CompletableFuture<Boolean> sendDeletion(OwnKey claim) {
        if (claim.held) {
            return delete(claim.key, claim.created);
        }
        Op delete = Op.delete(bytes(claim.key), DeleteOption.DEFAULT);
        if (claim.created != 0) {
            return change(claim, claim.created, delete, 0);
        }
        return find(List.of(claim.key)).thenCompose(found -> {
            ClaimKey stored = found.get(claim.key);
            return stored == null
                    ? CompletableFuture.completedFuture(false)
                    : change(claim, stored.created(), delete, 0)
                            .thenApply(held -> held && stored.holder().equals(claim.claim.holder()));
        });
    }

    /** Deletes a claim of any instance. Returns whether it existed. */
    CompletableFuture<Boolean> delete(ClaimKey claim) {
        return delete(claim.key(), claim.created());
    }

    /**
     * Deletes the key only if it has this create revision: a late request must not delete the next claim with the same
     * key.
     */
    private CompletableFuture<Boolean> delete(String key, long created) {
        String lock = key.substring(0, key.lastIndexOf('/') + 1);
        List<Op> delete = List.of(Op.delete(bytes(key), DeleteOption.DEFAULT));
        return batches.commit(new Transaction(lock, 0, createdIn(key, created), delete, List.of()))
                .thenApply(Reply::succeeded);
    }

    /**
     * Completes when earlier deletions of this lock's claims have ended: requests of one client may overtake each
     * other.
     */
    CompletableFuture<?> afterDeletions(String lock) {
        CompletableFuture<?> all = deletions.get(lock);
        return all == null ? CompletableFuture.completedFuture(null) : all.handle((done, _) -> done);
    }

    /**
     * Removes the owner of a claim, so that the lock stays taken without one.
     *
     * @return whether the claim existed and held the lock
     */
    CompletableFuture<Boolean> disown(OwnKey claim, long lease) {
        return change(claim, claim.created, put(claim, ClaimKey.valueWithoutOwner(claim.claim), lease), lease);
    }

    private CompletableFuture<Boolean> change(OwnKey claim, long created, Op change, long lease) {
        List<Op> then = List.of(Op.get(bytes(claim.lock), deciding(claim.claim)), change);
        return batches.commit(new Transaction(claim.lock, lease, createdIn(claim.key, created), then, List.of()))
                .thenApply(reply -> reply.succeeded() && queueOf(reply).isHeldBy(claim.key));
    }

    private static Cmp createdIn(String key, long revision) {
        return new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.createRevision(revision));
    }

    /** Reads several keys in one request. Returns those that exist. */
    CompletableFuture<Map<String, ClaimKey>> find(Collection<String> keys) {
        Op[] reads =
                keys.stream().map(key -> Op.get(bytes(key), GetOption.DEFAULT)).toArray(Op[]::new);
        return connection
                .send(client -> client.getKVClient().txn().Then(reads).commit())
                .thenApply(reply -> reply.getGetResponses().stream()
                        .flatMap(found -> found.getKvs().stream())
                        .map(ClaimKey::of)
                        .collect(Collectors.toMap(ClaimKey::key, Function.identity())));
    }

    private static QueueSnapshot queueOf(Reply reply) {
        return QueueSnapshot.of(reply.reads().getFirst(), reply.revision());
    }

    private static Op put(OwnKey claim, ByteSequence value, long lease) {
        return Op.put(
                bytes(claim.key), value, PutOption.builder().withLeaseId(lease).build());
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
