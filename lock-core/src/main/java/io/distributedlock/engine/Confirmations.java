package io.distributedlock.engine;

import io.distributedlock.internal.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks the store before a commit whether it still has the locks, by renewing them early (ADR 0052). Without a reply,
 * the leases stay valid, because held locks survive an outage.
 */
final class Confirmations {

    /** How long a commit relies on a grant or confirmation. */
    private static final Duration TRUSTED = Duration.ofMillis(100);

    private static final Duration TIMEOUT = Duration.ofMillis(500);

    /** How long the store is not asked after it has failed to reply. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final Function<List<ActiveLease>, CompletableFuture<Boolean>> renew;
    private final EngineClock clock;
    private final AtomicReference<@Nullable ClockReading> silentAt = new AtomicReference<>();

    /** @param renew applies the store's reply to the leases, and then tells whether there was one for each */
    Confirmations(Function<List<ActiveLease>, CompletableFuture<Boolean>> renew, EngineClock clock) {
        this.renew = renew;
        this.clock = clock;
    }

    /** Blocks briefly. Afterwards, a lease that the store lacks is lost. */
    void confirm(Collection<ActiveLease> leases) {
        ClockReading now = clock.now();
        ClockReading silent = silentAt.get();
        if (silent != null && now.nanosSince(silent) < PAUSE.toNanos()) {
            return;
        }
        Set<ActiveLease> due = new LinkedHashSet<>();
        for (ActiveLease lease : leases) {
            // A semaphore guards no data.
            if (lease.request().asked().permits() == 0 && lease.needsConfirmation(now, TRUSTED)) {
                due.add(lease);
            }
        }
        // Only one caller finds out whether a silent store is back.
        if (due.isEmpty() || (silent != null && !silentAt.compareAndSet(silent, now))) {
            return;
        }
        CompletableFuture<Boolean> replied = renew.apply(new ArrayList<>(due));
        Blocking.awaitUninterruptibly(replied, clock.environment().beforeBlockingOn(replied, TIMEOUT));
        if (replied.getNow(false)) {
            due.forEach(lease -> lease.confirmed(now)); // not earlier: other threads may commit under these leases
            silentAt.set(null);
        } else {
            silentAt.set(clock.now());
        }
    }
}
