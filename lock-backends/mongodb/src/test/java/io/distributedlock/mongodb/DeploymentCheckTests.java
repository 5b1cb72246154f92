package io.distributedlock.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings for each deployment topology. MongoReplicaSetTests checks them against real servers. */
class DeploymentCheckTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** @param members one letter per member: with data, arbiter, late (delayed), not voting */
    private static List<String> findings(String members, int electionMillis, Duration leaseTime) {
        List<Document> list = members.chars()
                .mapToObj(kind -> new Document("arbiterOnly", kind == 'a')
                        .append("secondaryDelaySecs", kind == 'l' ? 3_600L : 0L)
                        .append("votes", kind == 'n' ? 0 : 1))
                .toList();
        Document config =
                new Document("members", list).append("settings", new Document("electionTimeoutMillis", electionMillis));
        return DeploymentCheck.findings(member(17), () -> ReplicaSet.ofConfig(config), leaseTime);
    }

    private static Document member(int wireVersion) {
        return new Document("setName", "shop").append("maxWireVersion", wireVersion);
    }

    private static List<String> findingsWithoutConfig(Document hello, Duration leaseTime) {
        return DeploymentCheck.findings(hello, () -> ReplicaSet.ofHello(hello), leaseTime);
    }

    @ParameterizedTest
    @CsvSource({"dda", "da", "dd", "ddl", "ddn", "ddda", "dddaa"})
    void tooFewMembersWithData(String members) {
        assertThat(findings(members, 10_000, MINUTE))
                .singleElement()
                .asString()
                .contains("the failure of one member can stop all locks");
    }

    @ParameterizedTest
    @CsvSource({"d", "dn", "ddd", "dddd", "dddda", "ddddl", "dddn"})
    void enoughMembersWithDataOrNoFailover(String members) {
        assertThat(findings(members, 10_000, MINUTE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"20000, 89s", "10000, 45s", "5000, 25s", "2900, 16s"})
    void leaseTimeToSetFollowsTheElectionTimeout(int electionMillis, String leaseTime) {
        assertThat(findings("ddd", electionMillis, Duration.ofSeconds(15)))
                .singleElement()
                .asString()
                .endsWith("Set lock.lease-time=" + leaseTime);
    }

    @Test
    void defaultLeaseSuitsMongoDbsDefaults() {
        Duration lease = Duration.ofSeconds(45);
        Document router = new Document("msg", "isdbgrid").append("maxWireVersion", 17);

        assertThat(findings("ddd", 10_000, lease)).isEmpty();
        assertThat(findingsWithoutConfig(member(17).append("hosts", List.of("a:1", "b:1", "c:1")), lease))
                .isEmpty();
        assertThat(findingsWithoutConfig(router, lease)).isEmpty();
    }

    @Test
    void singleMemberNeedsNoLongLease() {
        assertThat(findings("d", 10_000, Duration.ofSeconds(15))).isEmpty();
    }

    @Test
    void userWhoMayNotReadTheConfigurationGetsBothFindings() {
        Document hello = member(17).append("hosts", List.of("a:1", "b:1")).append("arbiters", List.of("c:1"));

        assertThat(findingsWithoutConfig(hello, Duration.ofSeconds(15)))
                .allMatch(finding -> finding.contains("clusterMonitor"))
                .satisfiesExactly(
                        members -> assertThat(members).contains("3 voting members, 2 of them"),
                        lease -> assertThat(lease).contains("lock.lease-time=45s"));
    }

    @Test
    void versionBelowTheMinimum() {
        assertThat(findingsWithoutConfig(member(13), MINUTE))
                .singleElement()
                .asString()
                .contains("older than 6.0");
    }
}
