package io.distributedlock.zookeeper;

import io.distributedlock.LockMode;
import io.distributedlock.internal.store.Place;
import io.distributedlock.spi.LockClaim;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The path of a claim's node: {@code <lock>/<holder>#<number>}, and {@code <lock>/<holder>#<kind>#<number>} if it is
 * not exclusive, see {@link Place#kind}. ZooKeeper appends the number when it creates the node.
 *
 * @param path the full path
 * @param holderId see {@link HolderId}
 * @param place the lock mode and permit limit
 * @param number the sequence number
 */
record ClaimPath(String path, String holderId, Place place, long number) {

    private static final Pattern NODE = Pattern.compile("([^#]+)(?:#(.*))?#(-?\\d{1,18})");

    /** Matches a claim of a later version: whatever its name, it ends in a sequence number. */
    private static final Pattern LATER_NODE = Pattern.compile("(.+)(\\d{10})");

    /** Returns the path of a claim's node without the sequence number. */
    static String prefix(String lock, LockClaim claim) {
        String kind = claim.mode() == LockMode.EXCLUSIVE ? "" : "#" + new Place(claim.mode(), claim.permits()).kind();
        return lock + "/" + HolderId.write(claim.holder()) + kind + "#";
    }

    /** Returns empty if the node is not a claim. */
    static Optional<ClaimPath> parse(String lock, String node) {
        Matcher parts = NODE.matcher(node);
        if (!parts.matches()) {
            return Optional.of(LATER_NODE.matcher(node))
                    .filter(Matcher::matches)
                    .map(later -> new ClaimPath(
                            lock + "/" + node,
                            later.group(1),
                            new Place(LockMode.EXCLUSIVE, 0),
                            Long.parseLong(later.group(2))));
        }
        String kind = parts.group(2);
        Place place = kind == null ? new Place(LockMode.EXCLUSIVE, 0) : Place.ofKind(kind);
        long number = Long.parseLong(parts.group(3));
        return Optional.of(new ClaimPath(lock + "/" + node, parts.group(1), place, number));
    }

    /** Whether the sequence counter has overflowed, so that the number no longer reflects the order. */
    boolean hasOverflowed() {
        return number < 0 || number >= Integer.MAX_VALUE;
    }
}
