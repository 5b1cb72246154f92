package io.distributedlock.model;

import java.util.List;

/** The checks of LocalHandOff.tla. */
final class LocalHandOffChecks {

    private static final String[] SAFE = {"OneHolder", "StoreAgrees", "InRange", "NotStuck", "BoundedBypass"};
    private static final String[] STEPS = {"TokensGrow", "OnlyWaiters"};

    private LocalHandOffChecks() {}

    static List<Check> all() {
        return List.of(
                implemented("two local callers, one remote, an instance crashes, a grant is late")
                        .where("Crashes", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties(STEPS),
                implemented("three local callers, one hand-off allowed")
                        .where("FirstCallers", 3)
                        .where("Limit", 1)
                        .invariants(SAFE)
                        .properties(STEPS),
                implemented("no caller waits forever")
                        .specification("FairSpec")
                        .where("FirstCallers", 1)
                        .where("Crashes", 1)
                        .where("Overdue", 1)
                        .properties("Served"),
                implemented("no caller starves while others keep calling")
                        .specification("FaultFreeSpec")
                        .where("Calls", 0)
                        .where("Limit", 1)
                        .properties("Served"),
                implemented("without a limit, the callers of one instance starve the others")
                        .specification("FaultFreeSpec")
                        .variant("Turns", "unlimited")
                        .where("Calls", 0)
                        .where("Limit", 1)
                        .mustBreakProperty("Served"),
                implemented("without a limit, the first claim in the store is overtaken repeatedly")
                        .variant("Turns", "unlimited")
                        .where("FirstCallers", 3)
                        .where("Limit", 1)
                        .mustBreakInvariant("BoundedBypass"),
                implemented("an expired lease that is handed off has two holders")
                        .variant("Eligible", "expired")
                        .mustBreakInvariant("OneHolder"),
                implemented("an expired lease that is handed off has a stale token")
                        .variant("Eligible", "expired")
                        .mustBreakProperty("TokensGrow"),
                implemented("a fence cannot tell two holders with one token apart")
                        .variant("Number", "same")
                        .mustBreakProperty("TokensGrow"),
                implemented("a lease that stays valid after its hand-off has two holders")
                        .variant("End", "after")
                        .mustBreakInvariant("OneHolder"),
                implemented("a lease given to a caller that has given up is never released")
                        .variant("To", "first")
                        .mustBreakProperty("OnlyWaiters"));
    }

    static List<Check> nightly() {
        return List.of(
                implemented("each caller calls twice")
                        .where("Calls", 2)
                        .where("Limit", 1)
                        .invariants(SAFE)
                        .properties(STEPS),
                implemented("three instances, an instance crashes, a grant is late")
                        .where("Instances", 3)
                        .where("Crashes", 1)
                        .where("Overdue", 1)
                        .invariants(SAFE)
                        .properties(STEPS),
                implemented("no caller waits forever, two local callers")
                        .specification("FairSpec")
                        .where("Overdue", 1)
                        .properties("Served"));
    }

    /** The implemented protocol, with two instances, one call per caller, and no crashes. */
    private static Check implemented(String about) {
        return Check.about("LocalHandOff", about)
                .where("Instances", 2)
                .where("FirstCallers", 2)
                .where("OtherCallers", 1)
                .where("Calls", 1)
                .where("Range", 3)
                .where("Limit", 2)
                .where("Crashes", 0)
                .where("Overdue", 0)
                .variant("Eligible", "held")
                .variant("Number", "next")
                .variant("End", "first")
                .variant("To", "waiting")
                .variant("Turns", "limited");
    }
}
