package io.distributedlock.recipes;

import io.distributedlock.election.LeaderElection;
import org.springframework.scheduling.annotation.Scheduled;

class Settlement {

    private final LeaderElection leaders;
    private final Billing billing;

    Settlement(LeaderElection leaders, Billing billing) {
        this.leaders = leaders;
        this.billing = billing;
    }

    @Scheduled(fixedDelayString = "1m")
    void settle() {
        leaders.runIfLeader("billing", billing::settle);
    }
}
