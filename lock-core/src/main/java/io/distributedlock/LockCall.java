package io.distributedlock;

import java.util.concurrent.CompletableFuture;

/**
 * A unit of locked work that is not bound to a thread: it may start, wait and finish on different threads. Created by
 * {@link LockManager#startCall}.
 *
 * <p>A thread is bound to a call from {@link #enter} until it closes the returned scope. Outside that scope, the thread
 * does not see the call's leases.
 */
public interface LockCall {

    /**
     * Returns the future of the requested leases. Completing this future yourself, for example by {@code cancel} or
     * {@code orTimeout}, withdraws the claim and releases what was granted by then. The same applies to futures derived
     * from it.
     *
     * @return completes with open leases, or with an exception of {@link LockManager#acquireAll}; never on a thread of
     *     the store's client
     */
    CompletableFuture<LeaseGroup> granted();

    /**
     * Binds the calling thread to this call: {@link LockManager#current(String)} finds its leases, and acquiring one of
     * its locks re-enters. Locks that the thread acquires meanwhile belong to that thread alone: other threads of the
     * same call have to wait for them.
     *
     * @return a scope to close on the same thread, in reverse order of entry
     * @throws IllegalStateException if the locks are not granted yet
     */
    Scope enter();

    /** The binding of a thread to a call. */
    interface Scope extends AutoCloseable {

        /**
         * Temporarily restores the context that the thread had before it entered.
         *
         * @return a scope to close on the same thread, before this scope
         */
        Scope leave();

        /** Restores the context that the thread had before it entered. */
        @Override
        void close();
    }
}
