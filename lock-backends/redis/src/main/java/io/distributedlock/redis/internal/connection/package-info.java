/**
 * Connections to Redis, and the scripts that run there.
 *
 * <h2>Scripts</h2>
 *
 * <p>{@code Script} concatenates the Lua files of this package. The files of one script share their local variables, so
 * a file uses what those before it define. The fast path comes first, because Redis creates a script's functions anew
 * on each run. {@code lock.lua} describes the keys.
 *
 * <pre>
 * ACQUIRE        lock, tokens, acquire-free | read, grant, acquire, share, hand-off, acquire-in-turn
 * RELEASE        lock, release-free         | read, release, tokens, grant, share, hand-off, release-in-turn
 * FORCE_RELEASE  lock, read, tokens, grant, share, hand-off, force-release
 * ADVANCE        lock, read, tokens, grant, share, hand-off, advance
 * RECLAIM        lock, read, tokens, grant, share, reclaim as a function, reclaim-each
 * BATCH          ACQUIRE and RELEASE as functions, batch
 * </pre>
 *
 * <p>The bar marks the end of the fast path. {@code renew}, {@code identify}, {@code inspect}, {@code note} and
 * {@code vote} (all operations of a quorum node) are complete scripts.
 *
 * <h2>What each shared file defines</h2>
 *
 * <pre>
 * lock          the keys: lock, queue, slotToken, nameToken, holders, leases, tombstone
 * acquire-free  the arguments of a claim; grants a free lock without waiters
 * release-free  the arguments of a release; frees a lock with one holder and no waiters
 * read          the stored values: value (the lock), slotLast and nameLast (tokens), gone (the tombstone)
 * tokens        storeRange: the limits of a range of fencing tokens
 * grant         clock, reserve and grant: reserves tokens and writes the lock
 * acquire       taken: queues a claim
 * release       had (whether the caller held the lock), defersHandOff and head (the first waiter)
 * share         hasRoom, join, extendLease and leave: readers and permits
 * hand-off      advance: grants the lock to the next live waiters and notifies them
 * </pre>
 *
 * <p>A script does a limited amount of work, because it blocks the server. If it reports more, the client continues
 * with {@code ADVANCE}, or repeats its claim.
 */
@NullMarked
package io.distributedlock.redis.internal.connection;

import org.jspecify.annotations.NullMarked;
