package io.distributedlock.testkit.contract;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class GrantClauses extends ManagerClauses {

    private static final int THREADS = 8;

    GrantClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("have strictly increasing tokens across all instances, even after the store has lost its data")
    void haveGrowingTokens() throws Exception {
        int grants = Integer.getInteger("contract.grants", both.fixture.criticalSections());
        Turns turns = new Turns(both);
        takeTurns(turns, grants / 2);
        if (both.fixture.canLoseData()) {
            both.fixture.loseData();
        }
        takeTurns(turns, grants / 2);
    }

    private void takeTurns(Turns turns, int count) throws Exception {
        AtomicInteger left = new AtomicInteger(count);
        List<CompletableFuture<Boolean>> callers = IntStream.range(0, THREADS)
                .mapToObj(i -> both.onAnotherThread(() -> {
                    while (left.getAndDecrement() > 0) {
                        turns.take(i % 2 == 0 ? one : two);
                    }
                    return true;
                }))
                .toList();
        turns.verifyAfter(callers);
    }
}
