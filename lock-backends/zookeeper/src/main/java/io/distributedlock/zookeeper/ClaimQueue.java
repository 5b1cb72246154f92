package io.distributedlock.zookeeper;

import io.distributedlock.internal.store.Place;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The claims of one lock in creation order. The leading claims hold the lock, see {@link Place}.
 *
 * <p>Sequence numbers restart at 0 when the lock's node is recreated, but no earlier claim is left by then. A claim
 * whose number has overflowed comes last, and never holds the lock.
 */
final class ClaimQueue {

    private final List<ClaimPath> claims;
    private final int holders;

    /** Ignores children that are not claims. */
    ClaimQueue(String lock, List<String> children) {
        claims = children.stream()
                .flatMap(child -> ClaimPath.parse(lock, child).stream())
                .sorted(Comparator.comparing(ClaimPath::hasOverflowed).thenComparingLong(ClaimPath::number))
                .toList();
        holders = Place.holders(places().toList());
    }

    private Stream<Place> places() {
        return claims.stream().filter(claim -> !claim.hasOverflowed()).map(ClaimPath::place);
    }

    /** Whether a new claim would get the lock without waiting. */
    boolean admits(Place place) {
        List<Place> places = Stream.concat(places(), Stream.of(place)).toList();
        return Place.holders(places) == places.size();
    }

    List<ClaimPath> overflowed() {
        return claims.stream().filter(ClaimPath::hasOverflowed).toList();
    }

    List<ClaimPath> holders() {
        return claims.subList(0, holders);
    }

    List<ClaimPath> waiters() {
        return claims.subList(holders, claims.size());
    }

    /** Returns all nodes of a holder: more than one if the client sent a request twice. */
    List<ClaimPath> of(String holder) {
        String id = HolderId.write(holder);
        return claims.stream().filter(claim -> claim.holderId().equals(id)).toList();
    }

    boolean has(String path) {
        return claims.stream().anyMatch(claim -> claim.path().equals(path));
    }

    /** Returns the paths of the claims before this one. */
    List<String> ahead(ClaimPath claim) {
        return claims.stream()
                .takeWhile(other -> !other.equals(claim))
                .map(ClaimPath::path)
                .toList();
    }
}
