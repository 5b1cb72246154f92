package io.distributedlock.redis.quorum;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Proposes fencing tokens: the local time in microseconds, corrected by the nodes' replies. An instance whose clock
 * lags is therefore rejected only once, not for every lock.
 */
final class TokenClock {

    private final LongSupplier micros;
    private final AtomicLong correction = new AtomicLong();

    /** @param micros microseconds since the Unix epoch */
    TokenClock(LongSupplier micros) {
        this.micros = micros;
    }

    long next() {
        return micros.getAsLong() + correction.get();
    }

    /**
     * Adjusts the clock offset after nodes have rejected a token.
     *
     * @param sentNanos when the request was sent
     */
    void correct(Votes votes, long sentNanos) {
        // Assume that the nodes replied halfway through the round trip.
        long now = micros.getAsLong() - TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNanos) / 2;
        if (votes.agree("ahead")) {
            correction.set(votes.numbers("ahead").min().orElseThrow() - now);
        } else {
            votes.numbers("stale").max().ifPresent(latest -> correction.accumulateAndGet(latest + 1 - now, Math::max));
        }
    }
}
