package io.distributedlock.model;

import java.util.List;

/** The checks of HandOff.tla. */
final class HandOffChecks {

    private static final String[] SAFE = {"OneHolder", "StoreAgrees", "NothingLeft", "NotStuck"};

    private HandOffChecks() {}

    static List<Check> all() {
        return List.of(
                implemented("two clients, each fault at most once")
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                implemented("consecutive claims, a command connection breaks")
                        .where("Claims", 2)
                        .where("Breaks", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                implemented("three clients, an inbox breaks, a grant is late")
                        .where("Clients", "{a, b, c}")
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                implemented("no claim waits forever, nothing stays in the store")
                        .specification("FairSpec")
                        .where("Crashes", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .properties("Served", "CleanedUp"),
                implemented("the server cannot check for subscribers")
                        .variant("Subscribers", "unknown")
                        .where("Crashes", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                cluster("the lock migrates, a process crashes, an inbox breaks, a grant is late")
                        .where("Crashes", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                cluster("the lock migrates, a command connection breaks")
                        .where("Breaks", 1)
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                cluster("no claim waits forever, nothing stays in the store")
                        .specification("FairSpec")
                        .where("Crashes", 1)
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .properties("Served", "CleanedUp"),
                cluster("notifications alone suffice if none is lost")
                        .specification("FairSpec")
                        .variant("Poll", "never")
                        .properties("Served", "CleanedUp"),
                implemented("a polling waiter takes a free lock itself: safe, but not fair")
                        .variant("Poll", "self")
                        .where("Crashes", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                implemented("a lease counted from the arrival of its notification has two holders")
                        .variant("Accept", "arrival")
                        .where("Clients", "{a, b, c}")
                        .where("Overdue", 1)
                        .mustBreakInvariant("OneHolder"),
                implemented("a lease counted from the arrival of its notification has a stale token")
                        .variant("Accept", "arrival")
                        .where("Clients", "{a, b, c}")
                        .where("Overdue", 1)
                        .mustBreakProperty("TokensGrow"),
                implemented("without polling, a lost notification leaves a free lock unassigned")
                        .variant("Poll", "never")
                        .where("InboxFaults", 1)
                        .mustBreakInvariant("NotStuck"),
                implemented("without polling, a waiter waits forever")
                        .specification("FairSpec")
                        .variant("Poll", "never")
                        .where("InboxFaults", 1)
                        .mustBreakProperty("Served"),
                implemented("a grant undone after its notification was delivered by a replica")
                        .variant("Subscribers", "undo")
                        .where("Clients", "{a, b, c}")
                        .where("InboxFaults", 1)
                        .mustBreakInvariant("OneHolder"),
                implemented("without tombstones a late request revives a claim that has ended")
                        .variant("Tombstone", "none")
                        .where("Claims", 2)
                        .mustBreakInvariant("NothingLeft"),
                implemented("a release needs a tombstone too")
                        .variant("Tombstone", "withdrawn")
                        .where("Claims", 2)
                        .where("Breaks", 1)
                        .mustBreakInvariant("NothingLeft"),
                implemented("releasing an unexpected notification's grant takes the lock from its holder")
                        .variant("Unknown", "return")
                        .mustBreakInvariant("StoreAgrees"),
                cluster("a lease counted by the clocks of two servers has two holders")
                        .variant("Accept", "bounded")
                        .where("Clients", "{a, b, c}")
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .mustBreakInvariant("OneHolder")
                        .symmetric(),
                cluster("a notification verified only by its claim has a token that differs from the store's")
                        .variant("Accept", "holder")
                        .where("Overdue", 1)
                        .mustBreakInvariant("StoreAgrees"),
                cluster("a notification verified only by its claim has a stale token")
                        .variant("Accept", "holder")
                        .where("Clients", "{a, b, c}")
                        .where("Overdue", 1)
                        .mustBreakProperty("TokensGrow")
                        .symmetric(),
                cluster("a notification ignored during a request leaves its waiter stuck")
                        .specification("FairSpec")
                        .variant("Accept", "missed")
                        .variant("Poll", "never")
                        .mustBreakProperty("Served"),
                cluster("without polling, a grant to a crashed client leaves a free lock unassigned")
                        .variant("Poll", "never")
                        .where("Crashes", 1)
                        .mustBreakInvariant("NotStuck"));
    }

    static List<Check> nightly() {
        return List.of(
                implemented("three clients, each fault at most once")
                        .where("Clients", "{a, b, c}")
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                implemented("consecutive claims, each fault at most once")
                        .where("Claims", 2)
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                implemented("no claim waits forever, each fault at most once")
                        .specification("FairSpec")
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .properties("Served", "CleanedUp"),
                implemented("none of three clients waits forever")
                        .specification("FairSpec")
                        .where("Clients", "{a, b, c}")
                        .where("Overdue", 1)
                        .properties("Served", "CleanedUp"),
                cluster("two clients, each fault at most once")
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                cluster("three clients, a grant is late, the lock migrates")
                        .where("Clients", "{a, b, c}")
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                cluster("consecutive claims, each fault at most once")
                        .where("Claims", 2)
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .invariants(SAFE)
                        .properties("TokensGrow")
                        .symmetric(),
                cluster("no claim waits forever, each fault at most once")
                        .specification("FairSpec")
                        .where("Crashes", 1)
                        .where("Breaks", 1)
                        .where("InboxFaults", 1)
                        .where("Overdue", 1)
                        .where("Moves", 1)
                        .properties("Served", "CleanedUp"));
    }

    /** Redis Cluster: a server cannot see subscribers, and a notification is not a grant. */
    private static Check cluster(String about) {
        return implemented("Cluster: " + about)
                .variant("Subscribers", "unknown")
                .variant("Accept", "reply");
    }

    /** The implemented protocol, with two clients, one claim each, and no faults. */
    private static Check implemented(String about) {
        return Check.about("HandOff", about)
                .where("Clients", "{a, b}")
                .where("Claims", 1)
                .where("Crashes", 0)
                .where("Breaks", 0)
                .where("InboxFaults", 0)
                .where("Overdue", 0)
                .where("Moves", 0)
                .variant("Accept", "bounded")
                .variant("Poll", "head")
                .variant("Subscribers", "check")
                .variant("Tombstone", "always")
                .variant("Unknown", "ignore");
    }
}
