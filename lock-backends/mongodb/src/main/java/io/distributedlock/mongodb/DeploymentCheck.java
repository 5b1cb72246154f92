package io.distributedlock.mongodb;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import io.distributedlock.internal.Durations;
import io.distributedlock.internal.LeaseTimes;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/** Checks a MongoDB deployment for settings that make locks less safe or slower. */
final class DeploymentCheck {

    private static final int WIRE_VERSION_OF_6_0 = 17;

    /**
     * Renewals can fail for three election timeouts: the election may need two rounds, and the driver has to detect a
     * frozen primary. A fourth covers the lease's safety margin.
     */
    private static final int ELECTION_TIMEOUTS_PER_LEASE = 4;

    private static final String NEEDS_ROLE = ". This assumes MongoDB's defaults and no hidden members:"
            + " reading the configuration needs the role clusterMonitor";

    private final MongoClient client;
    private final @Nullable Duration leaseTime;
    private volatile boolean hasReplied;

    /** @param leaseTime the default lease time; {@code null} if it is unknown */
    DeploymentCheck(MongoClient client, @Nullable Duration leaseTime) {
        this.client = client;
        this.leaseTime = leaseTime;
    }

    List<String> findings() {
        MongoDatabase admin = client.getDatabase("admin")
                .withCodecRegistry(MongoClientSettings.getDefaultCodecRegistry())
                .withTimeout(timeout().toMillis(), TimeUnit.MILLISECONDS);
        Document hello = admin.runCommand(new Document("hello", 1));
        hasReplied = true;
        return findings(hello, () -> replicaSet(admin, hello), leaseTime);
    }

    /**
     * Waits for the first connection of an application, but not for servers that are known to be down. Later checks
     * wait no longer than other requests, because renewals queue behind them.
     */
    private Duration timeout() {
        boolean down = client.getClusterDescription().getServerDescriptions().stream()
                .allMatch(server -> server.getException() != null);
        if (down) {
            return Duration.ofSeconds(1);
        }
        return hasReplied ? LockCollection.REPLY_TIMEOUT : Duration.ofSeconds(10);
    }

    private static ReplicaSet replicaSet(MongoDatabase admin, Document hello) {
        try {
            return ReplicaSet.ofConfig(
                    admin.runCommand(new Document("replSetGetConfig", 1)).get("config", Document.class));
        } catch (MongoException _) { // forbidden
            return ReplicaSet.ofHello(hello);
        }
    }

    static List<String> findings(Document hello, Supplier<ReplicaSet> replicaSet, @Nullable Duration leaseTime) {
        List<String> findings = new ArrayList<>();
        if (hello.getInteger("maxWireVersion", 0) < WIRE_VERSION_OF_6_0) {
            findings.add("MongoDB is older than 6.0, the earliest version that locks support. Upgrade it");
        }
        if (hello.containsKey("setName")) {
            findings.addAll(findings(replicaSet.get(), leaseTime));
        } else if (hello.containsKey("msg")) { // a router of a sharded cluster
            shortLease(leaseTime, ReplicaSet.DEFAULT_ELECTION_TIMEOUT)
                    .ifPresent(finding -> findings.add(finding + ". This assumes MongoDB's defaults for the shards"));
        } else {
            findings.add("MongoDB runs as a single server, which cannot notify clients,"
                    + " so calls wait up to 400 ms longer for a lock. Run it as a replica set; one member is enough");
        }
        return findings;
    }

    private static List<String> findings(ReplicaSet set, @Nullable Duration leaseTime) {
        List<String> findings = new ArrayList<>();
        if (!set.journaled()) {
            findings.add("the replica set confirms writes before they are on disk,"
                    + " so a power failure can lose the latest locks."
                    + " Set its writeConcernMajorityJournalDefault to true");
        }
        if (set.voters() <= 1) {
            return findings; // no failover is expected
        }
        String caveat = set.assumed() ? NEEDS_ROLE : "";
        if (!set.survivesTheLossOfAMember()) {
            findings.add(("the failure of one member can stop all locks:"
                            + " the replica set has %s voting members, %s of them with current data."
                            + " Use at least three that hold data, and no arbiter or delayed member that votes%s")
                    .formatted(set.voters(), set.upToDate(), caveat));
        }
        shortLease(leaseTime, set.electionTimeout()).ifPresent(finding -> findings.add(finding + caveat));
        return findings;
    }

    private static Optional<String> shortLease(@Nullable Duration leaseTime, Duration electionTimeout) {
        Duration failover = electionTimeout.multipliedBy(ELECTION_TIMEOUTS_PER_LEASE);
        // The primary can fail just before a renewal.
        Duration needed = failover.plus(LeaseTimes.renewalInterval(failover))
                .plusMillis(999)
                .truncatedTo(ChronoUnit.SECONDS);
        if (leaseTime == null || leaseTime.compareTo(needed) >= 0) {
            return Optional.empty();
        }
        return Optional.of(("held locks can be lost when the primary fails:"
                        + " the lease time is %s, and an election starts only after %s. Set lock.lease-time=%s")
                .formatted(Durations.format(leaseTime), Durations.format(electionTimeout), Durations.format(needed)));
    }
}
