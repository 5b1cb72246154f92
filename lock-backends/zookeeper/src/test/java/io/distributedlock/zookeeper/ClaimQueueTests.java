package io.distributedlock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockMode;
import io.distributedlock.internal.store.Place;
import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClaimQueueTests {

    @Test
    void sharedClaimsAtTheBeginningHaveTheLockTogether() {
        ClaimQueue queue = queue("c#0000000007", "b#s0#0000000003", "d#s0#0000000009", "a#s0#0000000001");

        assertThat(queue.holders()).extracting(ClaimPath::holderId).containsExactly("a", "b");
        assertThat(queue.waiters()).hasSize(2);
    }

    @Test
    void aClaimWithPermitsCountsTheHoldersBeforeIt() {
        ClaimQueue queue = queue("a#s3#0000000001", "b#s2#0000000002", "c#s2#0000000003", "d#s9#0000000004");

        assertThat(queue.holders()).extracting(ClaimPath::holderId).containsExactly("a", "b");
    }

    @Test
    void anExclusiveClaimHasTheLockAlone() {
        ClaimQueue queue = queue("a#0000000001", "b#s0#0000000002");

        assertThat(queue.holders()).extracting(ClaimPath::holderId).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x7", "s", "s99999999999", "s0#more", "more#s0", ""})
    void aClaimOfALaterVersionKeepsOthersOut(String kind) {
        String node = "a#" + kind + "#0000000001";

        ClaimQueue queue = queue(node, "b#s0#0000000002");

        assertThat(queue.holders()).extracting(ClaimPath::path).containsExactly("/lock/" + node);
    }

    @Test
    void nodesHaveTheNamesThatAllVersionsRead() {
        HolderInfo info = new HolderInfo("shop", "host:1", "main");
        LockClaim claim = LockClaim.exclusive("a", "01234567-89ab-cdef-0123-456789abcdef", Duration.ZERO, info);
        assertThat(ClaimPath.prefix("/lock", claim)).isEqualTo("/lock/ASNFZ4mrze8BI0VniavN7w#");
        assertThat(ClaimPath.prefix("/lock", claim.shared(3))).isEqualTo("/lock/ASNFZ4mrze8BI0VniavN7w#s3#");

        assertThat(queue("ASNFZ4mrze8BI0VniavN7w#s3#0000000001", ":a%23b#0000000002")
                        .of(claim.holder()))
                .singleElement()
                .satisfies(read -> assertThat(read.place()).isEqualTo(new Place(LockMode.SHARED, 3)));
    }

    @Test
    void nodesWithoutANumberAreNotClaims() {
        ClaimQueue queue = queue("foreign", "foreign#", "a#s0#x", "a#0000000002");

        assertThat(queue.holders()).extracting(ClaimPath::holderId).containsExactly("a");
        assertThat(queue.waiters()).isEmpty();
    }

    @Test
    void numberedNodeOfALaterVersionKeepsOthersOut() {
        ClaimQueue queue = queue("a#s0#0000000002", "v2 reader-0000000001");

        assertThat(queue.holders()).extracting(ClaimPath::holderId).containsExactly("v2 reader-");
        assertThat(queue.waiters()).extracting(ClaimPath::holderId).containsExactly("a");
    }

    private static ClaimQueue queue(String... nodes) {
        return new ClaimQueue("/lock", List.of(nodes));
    }
}
