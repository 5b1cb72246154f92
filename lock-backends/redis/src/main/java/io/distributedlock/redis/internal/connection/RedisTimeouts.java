package io.distributedlock.redis.internal.connection;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** All timeouts of the Redis backend. */
public final class RedisTimeouts {

    /** The timeout for a command's reply. */
    public static final Duration REPLY = Duration.ofSeconds(5);

    /** The timeout for a reply that other servers can also give, and for replicas to acknowledge a grant. */
    public static final Duration ONE_OF_SEVERAL = Duration.ofSeconds(1);

    /** How long a claim without a wait time may stay unsent in a CPU shortage: its caller's wait at other times. */
    public static final Duration UNSENT_CLAIM = Duration.ofSeconds(4);

    /** The backoff between a failure and its retry. */
    public static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);

    /** The interval between pings on the pub/sub connection while claims wait. */
    public static final Duration PING_INTERVAL = Duration.ofSeconds(1);

    /** The timeout for a client's threads to finish their tasks when it shuts down. */
    public static final Duration SHUTDOWN = Duration.ofSeconds(2);

    /** How long a caller waits for a client to close its connections and end its threads. */
    static final Duration SHUTDOWN_WAIT = Duration.ofSeconds(5);

    /** The timeout for one connection attempt. */
    static final Duration CONNECT = Duration.ofSeconds(5);

    /** How long a command waits for a connection. An application's first connection can take seconds. */
    public static final Duration CONNECTION = Duration.ofSeconds(10);

    /** A connection with a reply pending for this long gets no renewals, and is closed once its replacement is open. */
    static final Duration SILENCE = Duration.ofMillis(500);

    /** The timeout for closing a connection. */
    static final Duration CLOSE = Duration.ofMillis(500);

    private static final Duration MIN_FOR_ACQUIRE = Duration.ofSeconds(1);

    /** The minimum silence timeout of a renewal: a reply can take this long on a busy machine. */
    private static final Duration MIN_FOR_RENEWAL = Duration.ofMillis(300);

    private RedisTimeouts() {}

    /** Returns the silence timeout of an acquire, which leaves time to retry on another connection. */
    public static Duration ofAcquire(Duration waitTime) {
        return part(waitTime, 2, MIN_FOR_ACQUIRE);
    }

    /** Returns the silence timeout of a renewal. */
    public static Duration ofRenewal(Duration leaseTime) {
        return part(leaseTime, 3, MIN_FOR_RENEWAL);
    }

    /**
     * Returns how long renewals on several servers wait for the slowest. They start with at least two thirds of the
     * lease left.
     */
    public static Duration ofRenewals(Duration leaseTime) {
        return part(leaseTime, 6, MIN_FOR_RENEWAL);
    }

    private static Duration part(Duration whole, int divisor, Duration least) {
        long nanos = TimeUnit.NANOSECONDS.convert(whole) / divisor; // unlike Duration's own methods it never overflows
        return Duration.ofNanos(Math.min(Math.max(nanos, least.toNanos()), REPLY.toNanos()));
    }
}
