package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Event;

/** Proves that the contract detects what it claims to: each flaw fails its clauses and no others. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(300)
@Tag("faults")
class ContractProofTest {

    /** The proofs wait for leases, wait times and timeouts to expire. */
    private static final String CLAUSES_AT_A_TIME = "4";

    private static final int TIMES = 8;

    @ParameterizedTest
    @EnumSource
    void findsTheFlawAndNothingElse(Flaw flaw) {
        assertFails(selectClass(BrokenBackendContract.class), flaw, flaw.clauses);
    }

    /** An engine trusts its store, so this flaw makes it hand off a lock that others have acquired meanwhile. */
    @Test
    void findsAHandOffOfALostGrantAndNothingElse() {
        assertFails(
                ofManagers(LockManagerContract.HandOffs.class),
                Flaw.RENEWAL_ALWAYS_SUCCEEDS,
                Set.of("isNotOfALostGrant"));
    }

    @Test
    void findsReadersAlongsideAWriterAndNothingElse() {
        assertFails(
                ofManagers(LockManagerContract.ReadWriteLocks.class),
                Flaw.READER_ALONGSIDE_WRITER,
                Set.of("hasOneWriter", "isTakenOnceByAGroup", "letsAWriterRead"));
    }

    @Test
    void findsPermitsThatEachClientCountsAndNothingElse() {
        assertFails(
                ofManagers(LockManagerContract.Semaphores.class),
                Flaw.PERMITS_COUNTED_PER_CLIENT,
                Set.of(
                        "countsAgainstEachClaimsLimit",
                        "keepsNoPermitForCallersThatGaveUp",
                        "getsAPermitBackFromAnyThread",
                        "limitsItsClaimsInTheStore",
                        "letsInAsManyAsPermits"));
    }

    private static DiscoverySelector ofManagers(Class<?> clauses) {
        return selectNestedClass(List.of(BrokenManagerContract.class), clauses);
    }

    /**
     * Timing-dependent clauses can pass or fail by chance when many proofs share a busy machine. Clauses with an
     * unexpected outcome are therefore rerun without the others: eight unexpected outcomes in a row are no accident.
     */
    private static void assertFails(DiscoverySelector clauses, Flaw flaw, Set<String> expected) {
        Map<DiscoverySelector, Outcome> outcomes = run(flaw, Set.of(clauses));
        assertThat(outcomes.values()).extracting(Outcome::clause).containsAll(expected);
        Predicate<Outcome> asExpected = outcome -> outcome.isAsExpected(flaw, expected);
        outcomes.values().removeIf(asExpected);
        for (int times = 1; times < TIMES && !outcomes.isEmpty(); times++) {
            outcomes = run(flaw, outcomes.keySet());
            outcomes.values().removeIf(asExpected);
        }
        assertThat(outcomes.values()).isEmpty();
    }

    private record Outcome(String clause, TestExecutionResult result) {

        boolean isAsExpected(Flaw flaw, Set<String> expected) {
            boolean failed = result.getStatus() == TestExecutionResult.Status.FAILED;
            return failed == expected.contains(clause) || flaw.byChance.contains(clause);
        }
    }

    private static Map<DiscoverySelector, Outcome> run(Flaw flaw, Set<DiscoverySelector> clauses) {
        return EngineTestKit.engine("junit-jupiter")
                .selectors(clauses.toArray(DiscoverySelector[]::new))
                .configurationParameter(BrokenFixture.FLAW, flaw.name())
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", CLAUSES_AT_A_TIME)
                .execute()
                .testEvents()
                .finished()
                .stream()
                .collect(Collectors.toMap(
                        event -> selectUniqueId(event.getTestDescriptor().getUniqueId()),
                        event -> new Outcome(clause(event), event.getRequiredPayload(TestExecutionResult.class))));
    }

    private static String clause(Event event) {
        return event.getTestDescriptor()
                .getSource()
                .map(MethodSource.class::cast)
                .orElseThrow()
                .getMethodName();
    }
}
