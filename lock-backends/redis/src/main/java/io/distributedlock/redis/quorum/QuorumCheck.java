package io.distributedlock.redis.quorum;

import io.distributedlock.internal.Durations;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.redis.internal.connection.RedisTimeouts;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.LockTrial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The quorum's health check. Acquires and releases a lock, then checks each node. An unavailable node is only a finding
 * as long as a majority is available.
 */
final class QuorumCheck {

    /** The check result of one node. */
    private record Report(QuorumNode node, @Nullable BackendStatus status, String problem) {

        Duration clockDifference() {
            return Objects.requireNonNull(Objects.requireNonNull(status).clockDifference());
        }
    }

    private final LockBackend backend;
    private final QuorumNodes nodes;

    /** A fixed lock name, so that checks leave a token key in only one hash slot. */
    private final String name = "health-check-" + UUID.randomUUID();

    QuorumCheck(LockBackend backend, QuorumNodes nodes) {
        this.backend = backend;
        this.nodes = nodes;
    }

    CompletableFuture<BackendStatus> run() {
        return LockTrial.run(backend, LockTrial.claim(name, "health check"))
                .thenCompose(_ -> reports())
                .thenApply(this::status);
    }

    private CompletableFuture<List<Report>> reports() {
        List<CompletableFuture<Report>> reports =
                nodes.all().stream().map(QuorumCheck::report).toList();
        return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
                .thenApply(_ -> reports.stream().map(CompletableFuture::join).toList());
    }

    private static CompletableFuture<Report> report(QuorumNode node) {
        return node.check()
                .handle((status, failure) -> new Report(
                        node,
                        status,
                        failure == null
                                ? ""
                                : String.valueOf(Causes.unwrap(failure).getMessage())))
                .completeOnTimeout(
                        new Report(node, null, "no reply"),
                        RedisTimeouts.ONE_OF_SEVERAL.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private BackendStatus status(List<Report> reports) {
        List<Report> present =
                reports.stream().filter(report -> report.status() != null).toList();
        Duration roundTrip = median(present.stream()
                        .map(report -> Objects.requireNonNull(report.status()).roundTrip())
                        .toList())
                .orElse(Duration.ZERO);
        Optional<Duration> clock =
                median(present.stream().map(Report::clockDifference).toList());
        List<String> findings = new ArrayList<>();
        for (Report report : reports) {
            String node = report.node().description();
            if (report.status() == null) {
                findings.add("%s is unavailable: %s".formatted(node, report.problem()));
                continue;
            }
            Duration apart = report.clockDifference().minus(clock.orElseThrow()).abs();
            if (apart.compareTo(nodes.tokenWindow().dividedBy(2)) > 0) {
                findings.add(
                        "the clock of %s differs by %s from those of the other nodes: it will refuse locks; synchronise it"
                                .formatted(node, Durations.approximately(apart)));
            }
            report.status().findings().forEach(finding -> findings.add(node + ": " + finding));
        }
        return new BackendStatus(roundTrip, clock.orElse(null), null, findings);
    }

    private static Optional<Duration> median(List<Duration> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst();
    }
}
