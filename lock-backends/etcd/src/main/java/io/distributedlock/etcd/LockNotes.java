package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.internal.store.StoredNote;
import io.distributedlock.internal.store.StoredNote.Versioned;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The notes attached to locks. Each is a key, which has an etcd lease only while it has no text. */
final class LockNotes {

    private final EtcdConnection connection;
    private final LockKeys locks;
    private final EmptyNoteLeases leases;

    LockNotes(EtcdConnection connection, LockKeys locks) {
        this.connection = connection;
        this.locks = locks;
        this.leases = new EmptyNoteLeases(connection);
    }

    CompletableFuture<StoredNote> change(String name, UnaryOperator<StoredNote> change) {
        ByteSequence key = ByteSequence.from(locks.note(name), UTF_8);
        return StoredNote.change(() -> read(key), change, note -> write(key, note));
    }

    /** Reads a note, without a time: etcd does not record when a key was written. */
    private CompletableFuture<Versioned<Long>> read(ByteSequence key) {
        return connection
                .send(client -> client.getKVClient().get(key))
                .thenApply(reply -> reply.getKvs().stream()
                        .findFirst()
                        .map(found -> new Versioned<>(
                                StoredNote.parse(found.getValue().toString(UTF_8), null), found.getModRevision()))
                        .orElse(new Versioned<>(StoredNote.NONE, 0L)));
    }

    private CompletableFuture<Boolean> write(ByteSequence key, Versioned<Long> note) {
        if (note.note().note() != null) {
            return put(key, note, PutOption.DEFAULT);
        }
        return leases.next().thenCompose(lease -> putWithLease(key, note, lease));
    }

    private CompletableFuture<Boolean> putWithLease(ByteSequence key, Versioned<Long> note, long lease) {
        return put(key, note, PutOption.builder().withLeaseId(lease).build()).exceptionallyCompose(failure -> {
            if (!EtcdFailure.isLeaseGone(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            leases.forget(lease);
            return CompletableFuture.completedFuture(false);
        });
    }

    /** A put without a lease detaches the key from the one it had. */
    private CompletableFuture<Boolean> put(ByteSequence key, Versioned<Long> note, PutOption option) {
        ByteSequence value = ByteSequence.from(note.note().text(), UTF_8);
        return connection
                .send(client -> client.getKVClient()
                        .txn()
                        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(note.version())))
                        .Then(Op.put(key, value, option))
                        .commit())
                .thenApply(TxnResponse::isSucceeded);
    }
}
