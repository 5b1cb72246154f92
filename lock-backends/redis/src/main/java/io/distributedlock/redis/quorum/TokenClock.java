package io.distributedlock.redis.quorum;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Proposes fencing tokens: the local time in microseconds, corrected by the nodes' replies. An instance whose clock
 * lags is therefore rejected only once, not for every lock.
 */
final class TokenClock {

    private final LongSupplier micros;

    // guarded by this
    private long correction;
    private long last;

    /** @param micros microseconds since the Unix epoch */
    TokenClock(LongSupplier micros) {
        this.micros = micros;
    }

    /**
     * Returns a new token even if the clock has not advanced, because a withdrawal of the last one may be in flight.
     */
    synchronized long next() {
        last = Math.max(last + 1, micros.getAsLong() + correction);
        return last;
    }

    /**
     * Adjusts the clock offset after nodes have rejected a token.
     *
     * @param roundTripNanos the time since the request was sent
     */
    synchronized void correct(Votes votes, long roundTripNanos) {
        // Assume that the nodes replied halfway through the round trip.
        long now = micros.getAsLong() - TimeUnit.NANOSECONDS.toMicros(roundTripNanos) / 2;
        if (votes.agree("ahead")) {
            correction = votes.numbers("ahead").min().orElseThrow() - now;
            last = 0;
        } else {
            votes.numbers("stale").max().ifPresent(latest -> correction = Math.max(correction, latest + 1 - now));
        }
    }
}
