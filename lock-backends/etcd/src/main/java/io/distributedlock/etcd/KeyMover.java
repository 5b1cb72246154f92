package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Moves this instance's keys to its current {@link EtcdLease}. A key keeps its create revision, and so its token and
 * its position in the queue.
 */
record KeyMover(EtcdConnection connection, EtcdLease lease) {

    /** An etcd transaction has at most 128 operations. */
    static final int BATCH_SIZE = 100;

    /** Returns those of one batch of keys that exist, once they are attached to the current lease. */
    CompletableFuture<Map<String, ClaimKey>> findAndMove(List<OwnKey> keys) {
        List<Op> reads = keys.stream()
                .<Op>map(own -> Op.get(ByteSequence.from(own.key, UTF_8), GetOption.DEFAULT))
                .toList();
        // The lease is chosen after the read, so that no key returns to an earlier one.
        return commit(reads)
                .thenCompose(read -> lease.proofInTerm(read.getHeader().getRaftTerm())
                        .thenCompose(proof -> moveFound(keys, read, proof.id())));
    }

    private CompletableFuture<Map<String, ClaimKey>> moveFound(List<OwnKey> keys, TxnResponse read, long current) {
        List<KeyValue> found = read.getGetResponses().stream()
                .flatMap(reply -> reply.getKvs().stream())
                .toList();
        List<Op> moves = found.stream()
                .filter(stored -> stored.getLease() != current)
                .map(stored -> move(stored, current))
                .toList();
        return moves.isEmpty()
                ? CompletableFuture.completedFuture(
                        found.stream().map(ClaimKey::of).collect(Collectors.toMap(ClaimKey::key, Function.identity())))
                : commit(moves).thenCompose(_ -> findAndMove(keys));
    }

    /** Has no effect once the key has changed, so it may arrive late or twice. */
    private static Op move(KeyValue stored, long lease) {
        Cmp unchanged = new Cmp(stored.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(stored.getModRevision()));
        Op put = Op.put(
                stored.getKey(),
                stored.getValue(),
                PutOption.builder().withLeaseId(lease).build());
        return Op.txn(new Cmp[] {unchanged}, new Op[] {put}, new Op[0]);
    }

    /** Moves any number of keys, one batch at a time, so that calls and renewals still get their replies. */
    CompletableFuture<?> moveAll(List<OwnKey> keys) {
        CompletableFuture<?> moved = CompletableFuture.completedFuture(null);
        for (int from = 0; from < keys.size(); from += BATCH_SIZE) {
            List<OwnKey> batch = keys.subList(from, Math.min(keys.size(), from + BATCH_SIZE));
            moved = moved.thenCompose(_ -> findAndMove(batch));
        }
        return moved;
    }

    private CompletableFuture<TxnResponse> commit(List<Op> operations) {
        return connection.sendHedged(client ->
                client.getKVClient().txn().Then(operations.toArray(Op[]::new)).commit());
    }
}
