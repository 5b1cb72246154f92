package io.distributedlock.engine;

import io.distributedlock.LockMode;
import io.distributedlock.LossReason;
import io.distributedlock.internal.lease.NoteTransactions;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads and writes the notes of holders. A note that is set in a transaction is written after the commit. */
final class Notes {

    final BlockingStoreCalls store;

    private final HeldLeases leases;

    /** Orders notes by when they were set, which need not be the order of their commits. */
    private final AtomicLong sequence = new AtomicLong();

    private volatile @Nullable NoteTransactions transactions;
    private volatile boolean storeKeepsNotes;

    Notes(HeldLeases leases, BlockingStoreCalls store) {
        this.leases = leases;
        this.store = store;
    }

    void joinTransactions(NoteTransactions transactions) {
        this.transactions = transactions;
    }

    Optional<String> read(LeaseHandle handle) {
        PendingNote pending = pending(handle.lease());
        String text = pending == null ? null : pending.text();
        if (text != null) {
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        }
        Optional<String> stored = store.note(handle.lease());
        storeKeepsNotes = true;
        return stored;
    }

    void leave(LeaseHandle handle, String text) {
        if (handle.mode() != LockMode.EXCLUSIVE) {
            throw LockExceptions.sharedNote(handle.name());
        }
        NoteTransactions around = transactions;
        if (around == null || !around.mustWait(handle)) {
            write(handle, text, sequence.incrementAndGet());
            return;
        }
        if (!storeKeepsNotes) {
            read(handle); // a store without notes throws now, while the transaction can still roll back
        }
        PendingNote pending = pending(handle.lease());
        if (pending == null) {
            pending = new PendingNote(this, handle);
            around.join(pending);
        }
        pending.set(text, sequence.incrementAndGet());
    }

    void write(LeaseHandle handle, String text, long number) {
        ActiveLease lease = handle.lease();
        if (!store.leaveNote(lease.name(), lease.token(), text)) {
            leases.lose(lease, LossReason.NOT_HELD); // a later holder has read or written the note
            throw leases.lostException(lease);
        }
        lease.noteWritten(number);
    }

    private @Nullable PendingNote pending(ActiveLease lease) {
        NoteTransactions around = transactions;
        if (around != null) {
            for (NoteTransactions.Participant participant : around.participants()) {
                if (participant instanceof PendingNote note && note.isOf(lease)) {
                    return note;
                }
            }
        }
        return null;
    }
}
