package io.distributedlock.zookeeper;

import io.distributedlock.spi.LockGrant;
import java.util.Locale;

/**
 * Derives fencing tokens: {@code czxid × 64 + n}. The czxid is the id of the transaction that created the claim's node.
 * It increases as long as the ensemble keeps its data, and claims are granted in creation order.
 *
 * <p>A grant uses 63 of the 64 values. The last is reserved for a forced release: it is greater than the tokens of the
 * evicted holder, and smaller than those of the claims that are already waiting.
 */
final class FencingTokens {

    static final int PER_GRANT = 63;

    private static final int STRIDE = PER_GRANT + 1;

    private FencingTokens() {}

    static long first(long czxid) {
        if (czxid < 1 || czxid > LockGrant.MAX_TOKEN / STRIDE) {
            throw new IllegalStateException(String.format(
                            Locale.ROOT,
                            "Transaction 0x%x of ZooKeeper is beyond 0x%x: its tokens would not fit into 53 bits",
                            czxid,
                            LockGrant.MAX_TOKEN / STRIDE)
                    + "; the ensemble has had too many leader elections: move the locks to a new one");
        }
        return czxid * STRIDE;
    }

    static long forced(long czxid) {
        return first(czxid) + PER_GRANT;
    }
}
