package io.distributedlock.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockInfo;
import io.distributedlock.LockInterruptedException;
import io.distributedlock.LockLostException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.spi.support.Causes;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Words all exceptions of the engine: which lock, what happened, what to do. */
final class Failures {

    private final String backend;
    private final Function<Throwable, String> reasons;

    /** @param reasons why the store failed, and what to do about it */
    Failures(String backend, Function<Throwable, String> reasons) {
        this.backend = backend;
        this.reasons = reasons;
    }

    LockNotAcquiredException notAcquired(String name, Duration waited, Duration waitTime, String holder) {
        String time = waitTime.isZero()
                ? "at once, as its waitTime of 0 asks"
                : "within the waitTime of %s (waited %d ms)".formatted(waitTime, waited.toMillis());
        return new LockNotAcquiredException(
                name, "Lock '%s' was not acquired %s: %s".formatted(name, time, holder), waited);
    }

    static String heldBy(@Nullable LockInfo lock) {
        if (lock == null) {
            return "another holder has it";
        }
        if (lock.holders().isEmpty()) {
            return "other claims came first, though it has no holder at this moment";
        }
        LockInfo.Holder holder = lock.holders().get(0);
        return "it is held by %s since %s with fencing token %d"
                .formatted(
                        holder.info() == null ? "an unnamed holder" : holder.info(),
                        holder.since() == null ? "an unknown time" : holder.since(),
                        holder.fencingToken());
    }

    LockBackendException notAnswered(String name, String action, Duration waited) {
        return new LockBackendException(
                name,
                "Could not %s lock '%s' in %s: no reply within %d ms"
                        .formatted(action, name, backend, waited.toMillis()),
                null);
    }

    LockBackendException failed(String name, String action, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        return new LockBackendException(
                name, "Could not %s lock '%s' in %s: %s".formatted(action, name, backend, reasons.apply(cause)), cause);
    }

    LockDeadlockException deadlock(String name, String cycle) {
        return new LockDeadlockException(
                name,
                "Lock '%s' was not acquired, because these calls would wait for each other for ever: %s. Take the locks in the same order everywhere, or together by acquireAll()"
                        .formatted(name, cycle));
    }

    LockBackendException shuttingDown(String name) {
        return new LockBackendException(
                name, "Lock '%s' was not acquired: this LockManager is shut down".formatted(name), null);
    }

    static LockBackendException tooManyWaiting(String name, int limit) {
        return new LockBackendException(
                name,
                "Lock '%s' was not acquired: this instance has reached its limit of %d waiting calls. Check that the store replies, start fewer calls at a time, or raise lock.limits.max-waiting-calls (LockEngineBuilder.maxWaitingCalls)"
                        .formatted(name, limit),
                null);
    }

    static IllegalArgumentException tooManyNames(String name, int count, int limit) {
        return new IllegalArgumentException(
                "One call may acquire at most %d locks, but this one requests %d, among them '%s'. Use one lock that covers them, split the work, or raise lock.limits.max-names-per-call (LockEngineBuilder.maxNamesPerCall)"
                        .formatted(limit, count, name));
    }

    LockBackendException groupTooSlow(String name, int acquired, int count, Duration waitTime) {
        return new LockBackendException(
                name,
                "Lock '%s' was not acquired: %s granted only %d of the call's %d locks within the waitTime of %d ms and %d ms more. Raise the waitTime, or request fewer locks in one call"
                        .formatted(
                                name,
                                backend,
                                acquired,
                                count,
                                waitTime.toMillis(),
                                StartupCheck.REPLY_TIME.toMillis()),
                null);
    }

    static LockInterruptedException interrupted(String name, InterruptedException cause) {
        return new LockInterruptedException(name, "Interrupted while waiting for lock '%s'".formatted(name), cause);
    }

    static LockLostException lost(String name, long token, LossReason reason) {
        return new LockLostException(
                name,
                "Lock '%s' (fencing token %d) was lost while its holder was working (%s); another holder may have worked at the same time, but writes to resources that check the token are safe"
                        .formatted(name, token, reason),
                token,
                reason);
    }

    static IllegalStateException wouldWaitForItself(String name) {
        return new IllegalStateException(
                "This call holds lock '%s' as a shared one, and would wait for itself if it now asked for it alone; ask for the exclusive lock first, or close the shared lease before"
                        .formatted(name));
    }

    static IllegalArgumentException extension(String name, Duration time) {
        boolean tooLong = time.compareTo(Duration.ZERO) > 0;
        return new IllegalArgumentException(
                "The time to extend lock '%s' by must be more than zero and at most %s, but was %s; %s"
                        .formatted(
                                name,
                                LockRequest.MAX_DURATION,
                                time,
                                tooLong ? "extend it again when that is over" : "to end the hold, close the lease"));
    }

    static void checkNote(String name, String text) {
        int bytes = text.getBytes(UTF_8).length;
        if (bytes > Lease.MAX_NOTE_BYTES) {
            throw new IllegalArgumentException(
                    "A note of lock '%s' must not be longer than %d bytes of UTF-8, but has %d; store the data elsewhere, and leave its key as the note"
                            .formatted(name, Lease.MAX_NOTE_BYTES, bytes));
        }
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException(
                    "A note of lock '%s' must be text, but has half of a surrogate pair; encode binary data, for instance by Base64"
                            .formatted(name));
        }
    }

    static IllegalStateException sharedNote(String name) {
        return new IllegalStateException(
                "Holders that share lock '%s' cannot leave a note: one would overwrite the other's; take the lock alone for it"
                        .formatted(name));
    }
}
