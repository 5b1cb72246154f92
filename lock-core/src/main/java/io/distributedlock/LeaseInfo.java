package io.distributedlock;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a lease that this instance holds.
 *
 * @param name the lock, without namespace
 * @param template the declared name, for example {@code order:#{#id}}; {@code null} if the request had none
 * @param holder random id of the grant
 * @param fencingToken token of the grant
 * @param mode mode of the grant
 * @param since when this instance received the grant, by its own clock
 * @param remaining how long the lease lasts if no further renewal succeeds; zero once it has ended
 * @param thread name of the thread that requested the lock
 * @param suspect whether the last renewal failed; the lease is held until it expires
 */
public record LeaseInfo(
        String name,
        @Nullable String template,
        String holder,
        long fencingToken,
        LockMode mode,
        Instant since,
        Duration remaining,
        String thread,
        boolean suspect) {}
