package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.BatchScope;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("Requests that wait for a busy store")
class BatchTests {

    private final ManualTime time = new ManualTime();
    private final Map<String, Stored> records = new HashMap<>();
    private final BatchingStore one = new BatchingStore(time, records);
    private final BatchingStore two = new BatchingStore(time, records);

    private static LockClaim claim(String name) {
        return claim(name, "holder-" + name);
    }

    private static LockClaim claim(String name, String holder) {
        return LockClaim.exclusive(name, holder, ofMinutes(1), new HolderInfo("a", "i", "t"))
                .withWaitTime(ZERO);
    }

    private List<CompletableFuture<Optional<LockGrant>>> acquire(String... names) {
        return Stream.of(names).map(name -> one.acquire(claim(name))).toList();
    }

    private List<LockGrant> hold(String... names) {
        var grants = acquire(names);
        one.run();
        one.requests.clear();
        return grants.stream()
                .map(grant -> grant.getNow(Optional.empty()).orElseThrow())
                .toList();
    }

    private CompletableFuture<Boolean> release(String name) {
        return one.release(claim(name), ZERO);
    }

    private void takeOver(String name) {
        two.forceRelease(name);
        two.acquire(claim(name, "other"));
        two.run();
    }

    @Test
    void goIntoTheNextWriteTogetherAndSortedByName() {
        hold("b");
        one.acquire(claim("first"));
        one.afterWrite = () -> {
            acquire("c", "a");
            release("b");
        };

        one.run();

        assertThat(one.requests).containsExactly("write first", "write a b c");
    }

    @Test
    void areWrittenOneByOneIfTheBackendHasNoBatches() {
        one.batches = false;
        acquire("c", "a");

        one.run();

        assertThat(one.requests).containsExactly("write c", "write a");
    }

    @Test
    void getTheirRepliesBeforeTheConflictsOfOthersAreResolved() {
        takeOver("b");
        takeOver("c");
        var grants = acquire("a", "b", "c");
        grants.get(0).thenRun(() -> one.requests.add("reply a"));

        one.run();

        assertThat(one.requests).containsExactly("write a b c", "reply a", "read b c");
        assertThat(grants.get(1)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void neverShareAWriteWithAForcedRelease() {
        hold("a");
        acquire("b");
        one.forceRelease("a");
        acquire("c");

        one.run();

        assertThat(one.requests).containsExactly("write b c", "write a");
    }

    @Test
    void reportAReleaseThatAnotherInstanceHasOverwritten() {
        hold("a", "b");
        var released = List.of(release("a"), release("b"));
        one.afterWrite = () -> takeOver("a");

        one.run();

        assertThat(released).allSatisfy(reply -> assertThat(reply).isCompletedWithValue(true));
    }

    @Test
    void reportAReleaseWhoseClaimIsGoneBeforeItsExpiry() {
        hold("overwritten", "queued", "plain");
        two.acquire(claim("queued", "other").withWaitTime(ofMinutes(1)));
        two.run();
        var released = List.of(release("overwritten"), release("queued"), release("plain"));
        one.afterWrite = () -> {
            two.acquire(claim("overwritten", "other"));
            two.run();
        };
        one.run();

        assertThat(released).allSatisfy(reply -> assertThat(reply).isCompletedWithValue(true));
    }

    @Test
    void doNotGuessWhetherAReleaseWasWrittenOnceItsClaimMayHaveExpired() {
        hold("overwritten", "revoked", "plain");
        takeOver("revoked");
        var released = List.of(release("overwritten"), release("revoked"), release("plain"));
        one.afterWrite = () -> {
            time.pause(ofMinutes(2));
            takeOver("overwritten");
        };
        one.run();

        assertThat(released.subList(0, 2)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(released.get(2)).isCompletedWithValue(true);
    }

    @Test
    void neverTakeTheTokenOfAWriteThatReplacedTheirs() {
        var grants = acquire("a", "b");
        one.afterWrite = () -> {
            time.pause(ofMinutes(2));
            two.acquire(claim("a", "other"));
            two.run();
        };
        one.run();

        assertThat(grants.get(0))
                .as("the claim expired, and another holder has the lock")
                .isCompletedWithValue(Optional.empty());
    }

    @Test
    void countAsQueuedAlsoInAGroup() {
        hold("a");
        one.acquire(claim("single"));
        BatchScope.send(() -> acquire("first", "second"));

        assertThat(List.of("single", "first", "second")).allMatch(one::isQueued);
        one.run();
        assertThat(List.of("single", "first", "second")).noneMatch(one::isQueued);
    }

    @Test
    void leaveNoClaimThatIsWithdrawnAfterALostReply() {
        acquire("a", "b");
        one.afterWrite = () -> {
            release("a");
            throw new IllegalStateException("Connection reset");
        };

        one.run();

        assertThat(records.get("a").queue()).doesNotContain("holder-a");
        assertThat(records.get("b").queue()).contains("holder-b");
    }

    @Test
    void areRepeatedAloneAfterOneRecordHasFailedTheirBatch() {
        one.rejected.add("bad");
        var grants = acquire("a", "bad", "c");
        one.run();
        one.requests.clear();

        acquire("a2", "bad", "c2");
        one.run();

        assertThat(grants)
                .extracting(CompletableFuture::isCompletedExceptionally)
                .containsExactly(false, true, false);
        assertThat(one.requests).startsWith("write a2 c2", "write bad");
    }

    @Test
    void areRenewedAloneAfterOneRecordHasFailedTheirBatch() {
        List<LockGrant> held = hold("a", "bad", "c");
        one.rejected.add("bad");

        var renewals = one.renew(held);
        one.run();

        assertThat(renewals.join())
                .extracting(renewal -> renewal instanceof Renewal.Renewed)
                .containsExactly(true, false, true);
    }

    @Test
    void getPastLockedRecordsWithOneTimeoutForEachRenewalIfTheStoreHasNoBatches() {
        one.batches = false;
        List<LockGrant> held = hold("a", "b", "c", "d", "e");
        one.rejected.addAll(List.of("a", "c"));
        one.timeUntilRejection = ofSeconds(2);
        List<Renewal> last = List.of();

        for (int round = 0; round < 4; round++) {
            one.requests.clear();
            var renewals = one.renew(held);
            one.run();
            last = renewals.join();
            assertThat(one.requests)
                    .filteredOn(request -> request.matches("write.* [ac]\\b.*"))
                    .hasSize(1);
        }

        assertThat(last)
                .extracting(renewal -> renewal instanceof Renewal.Renewed)
                .containsExactly(false, true, false, true, true);
    }

    @Test
    void areNotAllRenewedAloneIfTheStoreRejectsEveryWrite() {
        String[] names = IntStream.range(0, 100).mapToObj(String::valueOf).toArray(String[]::new);
        List<LockGrant> held = hold(names);
        one.rejected.addAll(List.of(names));

        var renewals = one.renew(held);
        one.run();

        assertThat(renewals.join()).hasOnlyElementsOfType(Renewal.Unknown.class);
        assertThat(one.requests).hasSizeLessThan(10);
    }

    @ParameterizedTest(name = "batches: {0}")
    @ValueSource(booleans = {true, false})
    void ofALargeCallLetRenewalsAndSingleCallsGoFirst(boolean batches) {
        one.batches = batches;
        List<LockGrant> held = hold("held");
        BatchScope.send(() -> IntStream.range(0, 2_000).forEach(i -> acquire("sku" + i)));
        one.afterWrite = () -> {
            acquire("single");
            one.renew(held);
        };

        one.run();

        assertThat(one.requests.get(1)).isEqualTo("write held");
        assertThat(one.requests.get(2)).startsWith("write single");
    }

    private List<CompletableFuture<Lease>> callsWithoutWaitTime(LockEngine engine, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> engine.acquireAsync(
                        LockRequest.of("sku" + i).waitTime(ZERO).leaseTime(ofMinutes(5))))
                .toList();
    }

    @Test
    void doNotTimeOutWhileTheStoreRepliesToThoseAhead() {
        one.batches = false;
        one.latency = ofMillis(500);
        var calls = callsWithoutWaitTime(LockEngine.builder(one).build(time.threads(), time.clock()), 20);

        one.run();

        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    }

    @Test
    void timeOutOnceTheStoreHasBeenSilentForTheReplyTimeoutAndAProbe() {
        hold("earlier");
        var calls = callsWithoutWaitTime(LockEngine.builder(one).build(time.threads(), time.clock()), 2);

        time.pass(ofSeconds(6).plusMillis(200));

        assertThat(calls)
                .allSatisfy(call -> assertThat(call)
                        .failsWithin(ZERO)
                        .withThrowableThat()
                        .withCauseInstanceOf(LockBackendException.class));
    }
}
