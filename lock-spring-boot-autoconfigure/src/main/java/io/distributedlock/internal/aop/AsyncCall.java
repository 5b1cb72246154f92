package io.distributedlock.internal.aop;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockCall;
import io.distributedlock.LockManager;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.lease.CallOptions.Origin;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call of a locked method whose work may move between threads. A Reactor context, a coroutine or Micrometer's context
 * propagation carries it to those threads. On each of them, its locks are reentrant, {@link LockManager#current}
 * returns them, and transactions check them before they commit.
 */
public final class AsyncCall {

    /** The key of the current call in a Reactor context or a Micrometer context snapshot. */
    public static final String KEY = "io.distributedlock.call";

    private static final ThreadLocal<@Nullable Entry> ENTERED = new ThreadLocal<>();

    private final LockCall locks;
    private final @Nullable LockScope outer;
    private final Origin origin;
    private final ThreadsInCall threads;

    /** This call, or the one of which it is a copy for {@link #toPropagate}. */
    private final AsyncCall original;

    private volatile @Nullable LockScope scope;

    AsyncCall(LockCall locks, Origin origin) {
        this.origin = origin;
        this.locks = locks;
        this.outer = LockScope.innermost();
        this.threads = new ThreadsInCall();
        this.original = this;
    }

    private AsyncCall(AsyncCall original, LockCall locks) {
        this.origin = original.origin;
        this.locks = locks;
        this.outer = original.outer;
        this.threads = original.threads;
        this.original = original;
        this.scope = original.scope;
    }

    /**
     * Requests the locks. The new call is nested in the scope of the calling thread.
     *
     * @param origin also applies to nested calls, on any thread
     */
    static AsyncCall start(GuardedInvocation invocation, Origin origin) {
        LockCall locks = invocation
                .options(() -> origin)
                .applyTo(() ->
                        MockedBeans.requireStubbed(invocation.manager().startCall(invocation.requests()), "startCall"));
        return new AsyncCall(locks, origin);
    }

    Origin origin() {
        return origin;
    }

    CompletableFuture<LeaseGroup> granted() {
        return locks.granted();
    }

    /** Opens the call's scope once the locks are granted. From then on, threads can enter the call. */
    LockScope begin(LockedMethod locked, Leases leases) {
        LockScope begun = new LockScope(outer, locked, leases);
        scope = begun;
        return begun;
    }

    /** Returns the call that is bound to the current thread; {@code null} if there is none. */
    public static @Nullable AsyncCall current() {
        Entry top = ENTERED.get();
        return top == null ? null : top.call;
    }

    /** Returns the current call for work that this thread starts, which descends from its blocking nested calls. */
    public static @Nullable AsyncCall toPropagate() {
        AsyncCall call = current();
        if (call == null || !(call.locks instanceof EngineWiring.Propagated propagated)) {
            return call;
        }
        LockCall locks = propagated.fromThisThread();
        return locks.equals(call.locks) ? call : new AsyncCall(call.original, locks);
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isCurrent(@Nullable AsyncCall call) {
        AsyncCall current = current();
        return (current == null || call == null) ? current == call : current.original == call.original;
    }

    /**
     * Binds a call to the current thread, until this method is called again.
     *
     * @param call the call, or {@code null} for none
     */
    public static void setCurrent(@Nullable AsyncCall call) {
        Entry top = ENTERED.get();
        if (top != null && top.carried) {
            top.close();
        }
        if (!isCurrent(call)) {
            push(call, true);
        }
    }

    /** Makes this the current call of the thread until the returned scope is closed. */
    Scope enter() {
        return push(this, false);
    }

    /**
     * Like {@link #enter}, but does nothing if the thread has just entered, so that one {@link #leave} suspends the
     * call.
     */
    Scope ensureEntered() {
        Entry top = ENTERED.get();
        return top != null && top.counted == this ? () -> {} : enter();
    }

    /**
     * Completes when no thread that has entered this call is still inside. Threads with a propagated context do not
     * count.
     */
    CompletableFuture<?> cancel() {
        return threads.cancel();
    }

    /** If this is false on a thread that has entered the call, the locks are held until that thread leaves. */
    boolean isCancelled() {
        return threads.isCancelled();
    }

    /** Suspends this call until the returned scope is closed, if it is the current call of the thread. */
    Scope leave() {
        return isCurrent(this) ? push(null, false) : () -> {};
    }

    private static Entry push(@Nullable AsyncCall call, boolean carried) {
        Entry entry = new Entry(call, carried, ENTERED.get());
        ENTERED.set(entry);
        return entry;
    }

    /** Must be closed on the thread that opened it, in reverse order of opening. */
    interface Scope extends AutoCloseable {

        @Override
        void close();
    }

    private static final class Entry implements Scope {

        private final @Nullable AsyncCall call;
        private final boolean carried;

        /** The call that counts this thread as inside while this entry is open; {@code null} if there is none. */
        private final @Nullable AsyncCall counted;

        /** The call that does not count this thread while this entry is open; {@code null} if there is none. */
        private final @Nullable AsyncCall suspended;

        private final @Nullable Entry below;
        private final LockCall.@Nullable Scope locks;
        private final @Nullable LockScope before = LockScope.innermost();

        Entry(@Nullable AsyncCall entered, boolean carried, @Nullable Entry below) {
            this.carried = carried;
            this.below = below;
            this.counted = carried ? null : entered;
            this.suspended = entered == null && !carried && below != null ? below.counted : null;
            if (entered != null) {
                call = entered;
                locks = entered.locks.enter();
                LockScope.setInnermost(entered.scope);
            } else if (below != null) {
                call = below.below == null ? null : below.below.call;
                locks = below.locks == null ? null : below.locks.leave();
                LockScope.setInnermost(below.before);
            } else {
                call = null;
                locks = null;
            }
            count(1);
        }

        private void count(int change) {
            if (counted != null) {
                counted.threads.add(change);
            }
            if (suspended != null) {
                suspended.threads.add(-change);
            }
        }

        @Override
        public void close() {
            if (locks != null) {
                locks.close();
            }
            LockScope.setInnermost(before);
            if (below == null) {
                ENTERED.remove();
            } else {
                ENTERED.set(below);
            }
            count(-1);
        }
    }
}
