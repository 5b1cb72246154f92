package io.distributedlock.model;

import java.util.List;

/** The checks of Quorum.tla. */
final class QuorumChecks {

    private QuorumChecks() {}

    static List<Check> all() {
        return List.of(
                implemented("a node loses its data, client clocks are skewed")
                        .invariants("OneHolder")
                        .properties("TokensGrow"),
                implemented("a node that votes immediately after a restart grants a lock that is held")
                        .where("Pause", 0)
                        .mustBreakInvariant("OneHolder"),
                implemented("a node whose clock is set after a restart grants a lock that is held")
                        .variant("Proof", "uptime")
                        .mustBreakInvariant("OneHolder"),
                implemented("a lease that is counted from the replies has two holders")
                        .variant("From", "reply")
                        .where("Restarts", 0)
                        .mustBreakInvariant("OneHolder"),
                implemented("a token that may be far from the clock repeats after a restart")
                        .where("Window", 2)
                        .mustBreakProperty("TokensGrow"),
                implemented("nodes that count independently grant tokens out of order")
                        .variant("Token", "counted")
                        .where("Restarts", 0)
                        .mustBreakProperty("TokensGrow"));
    }

    static List<Check> nightly() {
        return List.of(
                implemented("three clients")
                        .where("Clients", "{a, b, c}")
                        .invariants("OneHolder")
                        .properties("TokensGrow"),
                implemented("two nodes lose their data")
                        .where("Restarts", 2)
                        .where("End", 5)
                        .invariants("OneHolder")
                        .properties("TokensGrow"));
    }

    /** The implemented protocol: a restarted node does not vote for the longest lease and more than two windows. */
    private static Check implemented(String about) {
        return Check.about("Quorum", about)
                .where("Clients", "{a, b}")
                .where("Nodes", "{k, l, m}")
                .where("End", 4)
                .where("Lease", 2)
                .where("Window", 1)
                .where("Restarts", 1)
                .where("Pause", 3)
                .variant("Token", "offered")
                .variant("Proof", "watched")
                .variant("From", "request")
                .symmetric();
    }
}
