package io.distributedlock.web;

import io.distributedlock.LockBackendException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why requests got status 503: one warning at intervals, and the others at DEBUG. */
final class UnavailableLog {

    private static final Logger log = LoggerFactory.getLogger(LockUnavailableException.class);
    private static final long INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();

    private final LongSupplier nanoTime;
    private @Nullable Long lastWarning;
    private long lastReply;
    private long omitted;

    UnavailableLog() {
        this(System::nanoTime);
    }

    UnavailableLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void replied(LockBackendException failure) {
        long since = startWarning();
        if (since < 0) {
            log.debug("Replied with 503: {}", failure.getMessage());
        } else {
            log.warn(
                    "Replied with 503{}: {}",
                    since == 0 ? "" : ", as to %s requests since the last warning".formatted(since),
                    failure.getMessage());
        }
    }

    /** @return the number of replies since the last warning; -1 if none is due */
    private synchronized long startWarning() {
        long now = nanoTime.getAsLong();
        if (now - lastReply >= INTERVAL_NANOS) {
            omitted = 0; // those belong to an earlier incident
        }
        lastReply = now;
        if (lastWarning != null && now - lastWarning < INTERVAL_NANOS) {
            omitted++;
            return -1;
        }
        long since = omitted;
        lastWarning = now;
        omitted = 0;
        return since;
    }
}
