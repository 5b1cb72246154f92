package io.distributedlock.etcd;

import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.support.LockTrial;
import io.etcd.jetcd.cluster.Member;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Acquires and releases a dedicated lock, and detects etcd versions that expire leases too early. */
final class EtcdHealthCheck {

    private static final Duration WAIT_TIME = Duration.ofSeconds(1);
    private static final Pattern VERSION = Pattern.compile("3\\.(\\d+)\\.(\\d+).*");

    private final LockBackend backend;
    private final EtcdConnection connection;
    private final EtcdLease lease;
    private volatile @Nullable List<String> findings;

    EtcdHealthCheck(LockBackend backend, EtcdConnection connection, EtcdLease lease) {
        this.backend = backend;
        this.connection = connection;
        this.lease = lease;
    }

    CompletableFuture<BackendStatus> run() {
        LockClaim claim =
                LockTrial.claim(LockTrial.SHARED_NAME, "health check").shared(0).withWaitTime(WAIT_TIME);
        return LockTrial.run(backend, claim)
                .thenCombine(
                        findings(), (trial, found) -> new BackendStatus(trial.roundTrip(), null, lease.time(), found));
    }

    /** Cached, because each status request opens a connection. */
    private CompletableFuture<List<String>> findings() {
        List<String> known = findings;
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return connection
                .send(client -> client.getClusterClient().listMember())
                .thenCompose(reply -> version(reply.getMembers()))
                .thenApply(version ->
                        version.filter(EtcdHealthCheck::endsLeasesTooEarly).map(EtcdHealthCheck::finding).stream()
                                .toList())
                .exceptionally(_ -> List.of())
                .whenComplete((found, _) -> findings = found);
    }

    /** Leases expire too early only after a leader change, so a cluster of one member is not affected. */
    private CompletableFuture<Optional<String>> version(List<Member> members) {
        Optional<URI> member = members.stream()
                .filter(_ -> members.size() > 1)
                .flatMap(known -> known.getClientURIs().stream())
                .findFirst();
        return member.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : connection
                        .send(client -> client.getMaintenanceClient()
                                .statusMember(member.get().toString()))
                        .thenApply(status -> Optional.of(status.getVersion()));
    }

    static boolean endsLeasesTooEarly(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            return false;
        }
        int minor = Integer.parseInt(parts.group(1));
        int patch = Integer.parseInt(parts.group(2));
        return minor < 4 || (minor == 4 && patch < 31) || (minor == 5 && patch < 13);
    }

    private static String finding(String version) {
        return ("etcd %s can release the locks of live instances when its leader changes;"
                        + " update it to 3.4.31, 3.5.13 or later")
                .formatted(version);
    }
}
