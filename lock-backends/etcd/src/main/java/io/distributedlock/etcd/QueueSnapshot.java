package io.distributedlock.etcd;

import io.distributedlock.internal.store.Place;
import io.etcd.jetcd.kv.GetResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The queue of a lock at one revision.
 *
 * @param claims the claims, in the order of their creation
 * @param revision the revision at which they were read
 * @param isPartial whether the snapshot has only one exclusive claim and those directly ahead of it: at least one, if
 *     there are any
 */
record QueueSnapshot(List<ClaimKey> claims, long revision, boolean isPartial) {

    static QueueSnapshot of(GetResponse reply, long revision) {
        return new QueueSnapshot(reply.getKvs().stream().map(ClaimKey::of).toList(), revision, false);
    }

    /** @param reply has the newest claim first */
    static QueueSnapshot ofNewestFirst(GetResponse reply, long revision, boolean isPartial) {
        List<ClaimKey> claims = reply.getKvs().stream()
                .map(ClaimKey::of)
                .sorted(Comparator.comparingLong(ClaimKey::created))
                .toList();
        return new QueueSnapshot(claims, revision, isPartial);
    }

    List<ClaimKey> holders() {
        return claims.subList(0, ClaimKey.holders(claims));
    }

    List<ClaimKey> waiters() {
        return claims.subList(ClaimKey.holders(claims), claims.size());
    }

    Optional<ClaimKey> find(String key) {
        return claims.stream().filter(claim -> claim.key().equals(key)).findFirst();
    }

    /** Whether the snapshot shows if this key holds the lock. A partial snapshot shows that only for its last claim. */
    boolean shows(String key) {
        return isPartial
                ? !claims.isEmpty() && claims.getLast().key().equals(key)
                : find(key).isPresent();
    }

    boolean isHeldBy(String key) {
        return holders().stream().anyMatch(holder -> holder.key().equals(key));
    }

    /** Whether one more claim would be granted immediately. */
    boolean hasRoomFor(Place place) {
        List<Place> all = Stream.concat(claims.stream().map(ClaimKey::place), Stream.of(place))
                .toList();
        return Place.holders(all) == all.size();
    }
}
