package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.internal.store.Place;
import io.distributedlock.spi.LockClaim;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;

/**
 * A claim as stored in etcd: a key under its lock's prefix. The value consists of the {@linkplain Place#kind kind}, the
 * holder and the holder info. The last two are {@code -} if the lock stays taken without an owner. An unreadable value
 * comes from a later version and is treated as exclusive.
 *
 * @param created the key's create revision, which determines the queue order and the token
 */
record ClaimKey(String key, long created, Place place, String holder, String info) {

    /** A grant can use all but the last of these tokens, which is reserved for a forced release. */
    static final int TOKENS_PER_GRANT = 128;

    private static final String NO_OWNER = "-";

    static ClaimKey of(KeyValue entry) {
        String key = entry.getKey().toString(UTF_8);
        String[] value = entry.getValue().toString(UTF_8).split(" ", 3);
        return value.length == 3
                ? new ClaimKey(key, entry.getCreateRevision(), Place.ofKind(value[0]), decode(value[1]), value[2])
                : new ClaimKey(key, entry.getCreateRevision(), new Place(LockMode.EXCLUSIVE, 0), NO_OWNER, "");
    }

    /** Returns the string unchanged if it was not encoded by this version. */
    private static String decode(String holder) {
        try {
            return URLDecoder.decode(holder, UTF_8);
        } catch (IllegalArgumentException _) {
            return holder;
        }
    }

    static ByteSequence value(LockClaim claim) {
        return value(
                claim, URLEncoder.encode(claim.holder(), UTF_8), claim.info().encoded());
    }

    static ByteSequence valueWithoutOwner(LockClaim claim) {
        return value(claim, NO_OWNER, NO_OWNER);
    }

    private static ByteSequence value(LockClaim claim, String holder, String info) {
        String kind = new Place(claim.mode(), claim.permits()).kind();
        return ByteSequence.from(String.join(" ", kind, holder, info), UTF_8);
    }

    /** Returns how many claims at the head of this queue hold the lock. */
    static int holders(Collection<ClaimKey> queue) {
        return Place.holders(queue.stream().map(ClaimKey::place).toList());
    }

    boolean hasOwner() {
        return !info.equals(NO_OWNER);
    }

    /** The first token of a grant to this claim. */
    long token() {
        return created * TOKENS_PER_GRANT;
    }

    /** Returns a token above all tokens of the claim created in this revision, and below those of later claims. */
    static long lastToken(long created) {
        return (created + 1) * TOKENS_PER_GRANT - 1;
    }

    /** Describes this claim as a holder, without a time: etcd does not record when a key was created. */
    LockInfo.Holder asHolder() {
        return new LockInfo.Holder(holder, token(), place.mode(), null, HolderInfo.decoded(info));
    }

    LockInfo.Waiter asWaiter() {
        return new LockInfo.Waiter(holder, place.mode(), null, HolderInfo.decoded(info));
    }
}
