package io.distributedlock.zookeeper;

import io.distributedlock.internal.Durations;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.support.Alarms;
import io.distributedlock.spi.support.Alarms.Alarm;
import io.distributedlock.spi.support.LockTrial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The health check. Acquires and releases a dedicated lock, because only that reveals a read-only server, a missing
 * permission or an exhausted quota.
 */
final class ZooKeeperHealthCheck {

    private static final Duration SHORT_SESSION = Duration.ofSeconds(4);

    /** The check's timeout. Health is polled every few seconds, and a late reply counts as a failure. */
    private static final Duration MAX_TIMEOUT = Duration.ofMillis(1_500);

    private static final Duration LONGER_THAN_A_CHECK = Gate.FIRST_CONNECTION.multipliedBy(2);

    private final Connection connection;
    private final Requests requests;
    private final ZooKeeperLockBackend backend;
    private final Alarms alarms;

    /**
     * A claim on a lock that no other instance uses. The name is fixed, so at most one node leaks if deletes are
     * forbidden.
     */
    private final LockClaim claim =
            LockTrial.claim("health-check:" + UUID.randomUUID(), "health check").withWaitTime(LONGER_THAN_A_CHECK);

    private final AtomicBoolean asked = new AtomicBoolean();

    ZooKeeperHealthCheck(Connection connection, Requests requests, ZooKeeperLockBackend backend, Alarms alarms) {
        this.connection = connection;
        this.requests = requests;
        this.backend = backend;
        this.alarms = alarms;
    }

    CompletableFuture<BackendStatus> run() {
        CompletableFuture<BackendStatus> status = new CompletableFuture<>();
        // The application's client may keep retrying for longer than this timeout.
        Alarm alarm = alarms.set(timeout().toNanos(), () -> status.completeExceptionally(connection.silence()));
        CompletableFuture<Duration> roundTrip =
                requests.sync("/").thenApply(reply -> Duration.ofNanos(System.nanoTime() - reply.sentNanos()));
        var _ = LockTrial.run(backend, claim)
                .thenCombine(roundTrip, (_, time) -> time)
                .whenComplete((time, failure) -> {
                    alarm.cancel();
                    if (failure != null) {
                        status.completeExceptionally(failure);
                    } else {
                        Duration negotiated = connection.sessionTimeout();
                        status.complete(new BackendStatus(time, null, negotiated, findings(negotiated)));
                    }
                });
        return status;
    }

    /** The first check comes from the engine at startup, and may wait for the first connection. */
    private Duration timeout() {
        if (!asked.getAndSet(true)) {
            return Gate.FIRST_CONNECTION.plus(MAX_TIMEOUT);
        }
        Duration connecting = connection.connectionTimeout();
        return connecting.compareTo(MAX_TIMEOUT) < 0 ? connecting : MAX_TIMEOUT;
    }

    private List<String> findings(Duration negotiated) {
        List<String> findings = new ArrayList<>();
        Duration requested = connection.requestedSessionTimeout();
        if (requested != null && !requested.equals(negotiated)) {
            findings.add(
                    "A session timeout of %s was requested, but the server granted %s; change it or the server's %s"
                            .formatted(
                                    Durations.format(requested),
                                    Durations.format(negotiated),
                                    requested.compareTo(negotiated) > 0 ? "maxSessionTimeout" : "minSessionTimeout"));
        }
        if (negotiated.compareTo(SHORT_SESSION) < 0) {
            findings.add("A session timeout of %s is short: a pause of %s loses all locks; use %s or more"
                    .formatted(
                            Durations.format(negotiated),
                            Durations.approximately(SessionProof.worth(negotiated)),
                            Durations.format(SHORT_SESSION)));
        }
        return findings;
    }
}
