package io.distributedlock.internal;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * One step of an exponential backoff.
 *
 * @param delay the time until the next attempt
 * @param limit the delay at which the doubling stops
 */
public record Backoff(Duration delay, Duration limit) {

    /** Returns the backoff after one more failure. */
    public Backoff next() {
        Duration doubled = delay.multipliedBy(2);
        return new Backoff(doubled.compareTo(limit) < 0 ? doubled : limit, limit);
    }

    /** Whether the delay has stopped growing. */
    public boolean isAtLimit() {
        return delay.compareTo(limit) >= 0;
    }

    /** Returns between half and one and a half times the delay, so that instances do not retry in step. */
    public long jitteredNanos(RandomGenerator random) {
        return (long) (delay.toNanos() * random.nextDouble(0.5, 1.5));
    }
}
