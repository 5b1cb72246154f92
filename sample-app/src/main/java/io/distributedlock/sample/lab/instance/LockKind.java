package io.distributedlock.sample.lab.instance;

import io.distributedlock.LockRequest;
import java.util.concurrent.ThreadLocalRandom;

/** The kind of lock that the instances acquire. */
public enum LockKind {
    NONE,
    EXCLUSIVE,
    SHARED,
    SEMAPHORE;

    /** The number of permits of the semaphore. */
    public static final int PERMITS = 2;

    private static final double READERS = .7;

    /** Creates a request. For a shared lock, most requests are for reading and some for writing. */
    LockRequest request(String lock) {
        LockRequest request = LockRequest.of(lock);
        return switch (this) {
            case NONE -> throw new IllegalStateException("There is nothing to ask for without a lock");
            case EXCLUSIVE -> request;
            case SHARED -> ThreadLocalRandom.current().nextDouble() < READERS ? request.shared() : request;
            case SEMAPHORE -> request.permits(PERMITS);
        };
    }
}
