package io.distributedlock.mongodb;

import java.time.Duration;
import java.util.List;
import org.bson.Document;

/**
 * What the configuration of a replica set means for locks when a member fails.
 *
 * @param voters members that vote, including arbiters
 * @param withData voters that are not arbiters
 * @param upToDate voters with data that do not replicate with a delay
 * @param electionTimeout how long the members wait for a primary before they elect another
 * @param journaled whether a majority write waits for the disks
 * @param assumed whether defaults are assumed, because the user may not read the configuration
 */
record ReplicaSet(
        int voters, int withData, int upToDate, Duration electionTimeout, boolean journaled, boolean assumed) {

    static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(10);

    /** Parses the {@code config} in the reply to {@code replSetGetConfig}. */
    static ReplicaSet ofConfig(Document config) {
        List<Document> voters = config.getList("members", Document.class).stream()
                .filter(member -> number(member, "votes", 1) > 0)
                .toList();
        List<Document> withData = voters.stream()
                .filter(member -> !member.getBoolean("arbiterOnly", false))
                .toList();
        List<Document> upToDate = withData.stream()
                .filter(member -> number(member, "secondaryDelaySecs", 0) == 0)
                .toList();
        long electionMillis = number(
                config.get("settings", new Document()), "electionTimeoutMillis", DEFAULT_ELECTION_TIMEOUT.toMillis());
        return new ReplicaSet(
                voters.size(),
                withData.size(),
                upToDate.size(),
                Duration.ofMillis(electionMillis),
                config.getBoolean("writeConcernMajorityJournalDefault", true),
                false);
    }

    /** Parses the reply to {@code hello}, which needs no privileges but shows neither votes nor hidden members. */
    static ReplicaSet ofHello(Document hello) {
        int withData = count(hello, "hosts") + count(hello, "passives");
        return new ReplicaSet(
                withData + count(hello, "arbiters"), withData, withData, DEFAULT_ELECTION_TIMEOUT, true, true);
    }

    private static long number(Document document, String key, long otherwise) {
        return document.get(key) instanceof Number number ? number.longValue() : otherwise;
    }

    private static int count(Document hello, String key) {
        return hello.getList(key, String.class, List.of()).size();
    }

    /** An arbiter counts towards the majority that a write needs, but never acknowledges one. */
    boolean survivesTheLossOfAMember() {
        return upToDate - 1 >= Math.min(voters / 2 + 1, withData);
    }
}
