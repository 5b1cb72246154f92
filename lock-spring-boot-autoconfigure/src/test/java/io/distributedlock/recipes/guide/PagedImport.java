package io.distributedlock.recipes.guide;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.job.DueTime;
import java.time.Instant;
import org.springframework.transaction.support.TransactionTemplate;

/** The guide's job with a checkpoint. Tests that kill its process supply the schedule and the pages. */
public class PagedImport {

    public interface Pages {

        int count();

        void load(Instant due, int page);
    }

    private final LockManager locks;
    private final TransactionTemplate transactions;
    private final Pages pages;

    public PagedImport(LockManager locks, TransactionTemplate transactions, Pages pages) {
        this.locks = locks;
        this.transactions = transactions;
        this.pages = pages;
    }

    public void load() {
        Lease lease = locks.current("import").orElseThrow();
        Instant due = DueTime.current().orElseGet(Instant::now);
        String prefix = due + " ";
        int first = lease.note()
                .filter(note -> note.startsWith(prefix))
                .map(note -> Integer.parseInt(note.substring(prefix.length())))
                .orElse(0);
        for (int next = first; next < pages.count(); next++) {
            int page = next;
            transactions.executeWithoutResult(status -> {
                pages.load(due, page);
                lease.leaveNote(prefix + (page + 1));
            });
        }
    }
}
