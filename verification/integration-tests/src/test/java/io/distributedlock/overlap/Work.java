package io.distributedlock.overlap;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockLostException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LossReason;
import io.distributedlock.internal.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The application's work in one combination. Records what it does, and stops at one point until the test lets it go on.
 */
public final class Work {

    final List<String> events = new CopyOnWriteArrayList<>();
    final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayGoOn = new CompletableFuture<>();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final String lock;
    private final Combination combination;

    Work(String lock, Combination combination) {
        this.lock = lock;
        this.combination = combination;
    }

    public String lock() {
        return lock;
    }

    public List<String> locks() {
        return List.of("another:" + lock, lock);
    }

    boolean givesUp() {
        return combination.ending() == Ending.WAIT_TIME || combination.ending() == Ending.OUTAGE;
    }

    boolean isTransactional() {
        return combination.phase() == Combination.Phase.COMMITTING;
    }

    /** Ignores interrupts, like a socket read. */
    public String run() {
        events.add("start");
        if (!isTransactional()) {
            stop();
        }
        events.add("end");
        if (!isTransactional()) {
            ended.complete(true);
        }
        return switch (combination.ending()) {
            case EXCEPTION -> throw new IllegalStateException("The work failed");
            case ERROR -> throw new AssertionError("The work failed");
            case FOREIGN_OUTAGE -> throw new LockBackendException("other", "The store is down", null, true);
            case FOREIGN_CONTENTION -> throw new LockNotAcquiredException("other", "It is held", Duration.ZERO);
            case FOREIGN_LOSS -> throw new LockLostException("other", "It was lost", 1, LossReason.NOT_HELD);
            default -> "done";
        };
    }

    private void stop() {
        stopped.complete(true);
        Blocking.join(mayGoOn);
    }

    /** Starts the commit or rollback. Like a database, it goes on whether or not its caller still waits. */
    CompletableFuture<Boolean> completeTransaction() {
        stopped.complete(true);
        return mayGoOn.thenApply(_ -> {
            events.add("transaction ended");
            return ended.complete(true);
        });
    }
}
