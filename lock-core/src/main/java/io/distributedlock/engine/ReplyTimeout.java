package io.distributedlock.engine;

import java.time.Duration;

/** How long the store may take to reply to a claim, even if the caller's wait time is shorter. */
final class ReplyTimeout {

    /**
     * Clients need up to two seconds to reconnect to a restarted store, and a nightly job that starts late is better
     * than one that is skipped.
     */
    static final Duration DURATION = Duration.ofSeconds(3);

    private ReplyTimeout() {}
}
