package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.lease.FenceWatch;
import io.distributedlock.internal.store.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;

/**
 * The locks and the transaction state of a call, from grant to release. Inner code finds them in a thread-local. Scopes
 * nest, because locked methods can call each other.
 *
 * <p>A scope begins open: its transactions commit unless one of its locks is lost. It can then enter the following
 * states, which do not exclude each other. It never leaves one.
 *
 * <ul>
 *   <li><b>Committed</b>, by {@link #committed}: one of its transactions has committed under the locks. A later loss
 *       may then be only a warning.
 *   <li><b>Succeeded</b>, by {@link #succeeded}: the work has completed, and no loss fails the call.
 *   <li><b>Cancelled</b>, by {@link #cancel}: the method's stream or future was cancelled. Further commits are
 *       refused, unless the method ignores losses. A cancellation that lets the work finish does not change the scope.
 *   <li><b>Ended with a loss</b>, by {@link #end}, if a lock is lost and the call has neither succeeded nor ignores
 *       losses. Transactions that began in the scope roll back, although the closed leases no longer report the loss.
 *   <li><b>Ended</b>, by {@link #end}: {@link #innermost} and {@link #outer} skip the scope, so new transactions do not
 *       belong to it. After {@link #delayEnd}, this comes later than the release and than the previous state, so that
 *       a fallback that runs after a loss still rolls back.
 * </ul>
 */
public final class LockScope {

    private static final ThreadLocal<@Nullable LockScope> INNERMOST = new ThreadLocal<>();

    private final LockedMethod locked;
    private final Leases leases;
    private final @Nullable FenceWatch fences;
    private volatile @Nullable LockScope outer;
    private volatile @Nullable String lastTransaction;
    private volatile boolean hasCommitted;
    private volatile boolean hasSucceeded;
    private volatile boolean ended;
    private volatile long endDelaySeconds;
    private volatile boolean isBlocking;
    private volatile boolean closesContext;
    private volatile boolean isCancelled;
    private volatile @Nullable RuntimeException lossAtEnd;

    /** Created with the first commit. */
    private final AtomicReference<@Nullable CommitsInFlight> commits = new AtomicReference<>();

    /** @param outer the scope in which the call was made, if any */
    public LockScope(@Nullable LockScope outer, LockedMethod locked, Leases leases) {
        this.outer = open(outer);
        this.locked = locked;
        this.leases = leases;
        this.fences = locked.isFencedManually() ? FenceWatch.open(leases.all()) : null;
    }

    /** Returns the innermost open scope of the current thread; {@code null} if there is none. */
    public static @Nullable LockScope innermost() {
        return open(INNERMOST.get());
    }

    public static void setInnermost(@Nullable LockScope scope) {
        if (scope == null) {
            INNERMOST.remove();
        } else {
            INNERMOST.set(scope);
        }
    }

    /** Opens a scope on the calling thread, to be closed with {@link #endOnThread}. */
    public static LockScope beginOnThread(LockedMethod locked, Leases leases) {
        LockScope scope = new LockScope(innermost(), locked, leases);
        scope.isBlocking = true;
        setInnermost(scope);
        return scope;
    }

    /**
     * Records that this thread closes the application context, for its calls that still hold their locks. Stops at an
     * asynchronous call: its callers run on other threads, where the shutdown may release their locks mid-work.
     */
    public static void threadClosesContext() {
        for (LockScope scope = innermost(); scope != null; scope = scope.isBlocking ? scope.outer() : null) {
            if (scope.leases.all().stream().allMatch(lease -> Leases.lossOf(lease) == null)) {
                scope.closesContext = true;
            }
        }
    }

    /** Whether the method itself has closed the application context, which releases its locks. */
    public boolean closesContext() {
        return closesContext;
    }

    public boolean hasEnded() {
        return ended;
    }

    public void endOnThread() {
        end();
        setInnermost(outer());
    }

    /** Keeps the scope open after {@link #end}, for work of the call that cannot be stopped or awaited. */
    public void delayEnd(long seconds) {
        endDelaySeconds = seconds;
    }

    /** Must be called before the leases are closed. */
    public void end() {
        rememberLoss();
        if (endDelaySeconds == 0) {
            ended = true;
        } else {
            CompletableFuture.delayedExecutor(endDelaySeconds, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> ended = true);
        }
        if (fences != null) {
            fences.close();
        }
    }

    /** A closed lease no longer reports its loss, but a transaction of the call may be open on another thread. */
    private void rememberLoss() {
        try {
            if (!hasSucceeded && !ignoresLoss()) {
                leases.all().forEach(Leases::ensureNotLost);
            }
        } catch (RuntimeException lost) {
            lossAtEnd = lost;
        }
    }

    boolean hasEndedWithLoss() {
        return lossAtEnd != null;
    }

    void ensureNotEndedWithLoss() {
        RuntimeException lost = lossAtEnd;
        if (lost != null) {
            throw lost;
        }
    }

    public @Nullable LockScope outer() {
        outer = open(outer);
        return outer;
    }

    /** Skips scopes that have ended: asynchronous calls that start each other would form an endless chain. */
    private static @Nullable LockScope open(@Nullable LockScope scope) {
        LockScope open = scope;
        while (open != null && open.ended) {
            open = open.outer;
        }
        if (open != null) {
            open.outer = open(open.outer);
        }
        return open;
    }

    public LockedMethod locked() {
        return locked;
    }

    public Leases leases() {
        return leases;
    }

    /** The leases of this scope, and of the open ones around it, except of those that ignore a loss. */
    public List<Lease> leasesWithOuter() {
        List<Lease> all = new ArrayList<>();
        for (LockScope scope = this; scope != null; scope = scope.outer()) {
            if (!scope.ignoresLoss()) {
                all.addAll(scope.leases.all());
            }
        }
        return all;
    }

    /** Throws if a lock is already lost. {@code onLoss} does not apply, because the method has not started. */
    public void checkBeforeMethod() {
        for (Lease lease : leases.all()) {
            LockLostException lost = Leases.lossOf(lease);
            if (lost != null) {
                Throwable cause = lost.getCause();
                throw new LockLostException(
                        lost.lockName(),
                        "%s was not run, because lock '%s' (fencing token %s) was lost before it could start (%s)%s"
                                .formatted(
                                        locked,
                                        lost.lockName(),
                                        lost.fencingToken(),
                                        lost.reason(),
                                        cause == null ? "" : ". Its last renewal failed: " + Causes.reasons(cause)),
                        lost.fencingToken(),
                        lost.reason(),
                        cause);
            }
        }
    }

    public boolean ignoresLoss() {
        return !locked.throwsOnLoss();
    }

    /** Names the method's own transaction, whose commit is the last chance to enter a fence. */
    public void endsWith(String transaction) {
        lastTransaction = transaction;
    }

    /** Returns the exception for a method with {@code fencing = MANUAL} that has entered no fence, or {@code null}. */
    public @Nullable RuntimeException missingFence() {
        return fences == null ? null : unfenced(fences.missing());
    }

    /** Like {@link #missingFence()}, before a commit. Until its last transaction, the method can still enter one. */
    @Nullable
    RuntimeException missingFenceBefore(@Nullable String transaction) {
        if (fences == null) {
            return null;
        }
        return unfenced(Objects.equals(lastTransaction, transaction) ? fences.unmarked() : fences.undone());
    }

    private @Nullable RuntimeException unfenced(List<Lease> withoutFence) {
        return withoutFence.isEmpty()
                ? null
                : new IllegalStateException(("guarantee = CORRECTNESS with fencing = MANUAL on %s:"
                                + " the method has entered no fence with its lease of lock '%s',"
                                + " or only in a transaction that was rolled back, so its writes are not protected."
                                + " Call Fence.enter(resource, lease) before the first read,"
                                + " or use fencing = TRANSACTION.")
                        .formatted(locked, withoutFence.getFirst().name()));
    }

    /**
     * Keeps the locks of this scope and the outer ones until a commit has ended.
     *
     * @throws CancellationException if the call was cancelled, so that its locks may already be released
     */
    void committing(TransactionExecution transaction, CompletableFuture<Boolean> end) {
        for (LockScope around = this; around != null; around = around.outer()) {
            if (around.isBlocking && !(transaction instanceof ReactiveTransaction)) {
                continue; // it ends before the method does, or belongs to work that the method has only started
            }
            Objects.requireNonNull(around.commits.updateAndGet(known -> known == null ? new CommitsInFlight() : known))
                    .add(transaction, end);
        }
        if (isCancelled && !ignoresLoss()) {
            throw new CancellationException(
                    "%s was cancelled, which releases its locks, so its transaction is rolled back".formatted(locked));
        }
    }

    /** Completes when no transaction that began in this scope is committing. The locks must be held until then. */
    public CompletableFuture<Void> commitsEnded() {
        CommitsInFlight known = commits.get();
        return known == null ? CompletableFuture.allOf() : known.ended();
    }

    /** Refuses further commits. Completes when all commits that may belong to this call have ended. */
    public CompletableFuture<Void> cancel() {
        isCancelled = true;
        return CompletableFuture.allOf(commitsEnded(), CommitsInFlight.OF_UNKNOWN_CALLS.ended());
    }

    public boolean isCancelled() {
        return isCancelled;
    }

    /** Records that a transaction that began in this scope has committed while the locks were held. */
    void committed() {
        hasCommitted = true;
    }

    public boolean hasCommitted() {
        return hasCommitted;
    }

    /** Records that the work counts as done. A loss then no longer affects the transactions that outlive the call. */
    public void succeeded() {
        hasSucceeded = true;
    }

    public boolean hasSucceeded() {
        return hasSucceeded;
    }
}
