package io.distributedlock.request;

import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/** The ways to take an exclusive lock in code. */
enum Way {
    WITH_LOCK,
    ACQUIRE,
    TRY_ACQUIRE,
    ACQUIRE_ALL,
    AS_LOCK,
    AS_READ_WRITE_LOCK,
    REGISTRY;

    /**
     * Takes the lock without waiting.
     *
     * @param work runs under the lock, and gets the action that closes it
     * @return whether the work has run
     */
    boolean run(LockManager locks, String name, Consumer<Runnable> work) {
        LockRequest request = LockRequest.of(name).waitTime(Duration.ZERO);
        try {
            switch (this) {
                case WITH_LOCK -> locks.withLock(request, () -> work.accept(() -> {}));
                case ACQUIRE -> work.accept(locks.acquire(request)::close);
                case TRY_ACQUIRE -> {
                    var lease = locks.tryAcquire(request);
                    lease.ifPresent(held -> work.accept(held::close));
                    return lease.isPresent();
                }
                case ACQUIRE_ALL -> work.accept(locks.acquireAll(List.of(request, LockRequest.of(name + ":2")))::close);
                case AS_LOCK -> {
                    return run(locks.asLock(name), work);
                }
                case AS_READ_WRITE_LOCK -> {
                    return run(locks.asReadWriteLock(name).writeLock(), work);
                }
                case REGISTRY -> {
                    return run(Application.fromRegistry(locks, name), work);
                }
            }
            return true;
        } catch (LockNotAcquiredException _) {
            return false;
        }
    }

    private static boolean run(Lock lock, Consumer<Runnable> work) {
        boolean locked = lock.tryLock();
        if (locked) {
            work.accept(lock::unlock);
        }
        return locked;
    }
}
