package io.distributedlock.internal.lease;

import io.distributedlock.Lease;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Records which leases enter a fence, on any thread, while work runs under them, so that unfenced work can be reported.
 */
public final class FenceWatch implements AutoCloseable {

    private static final Map<Key, List<FenceWatch>> WATCHES = new ConcurrentHashMap<>();

    private final List<Lease> leases;

    /** Per lease, the number of entries that were not undone. */
    private final Map<Key, Integer> entered = new ConcurrentHashMap<>();

    /** Per lease, how many of those entries were in transactions that rolled back entirely. */
    private final Map<Key, Integer> rolledBack = new ConcurrentHashMap<>();

    private record Key(String holder, long token) {

        static Key of(Lease lease) {
            return new Key(lease.holder(), lease.fencingToken());
        }
    }

    private FenceWatch(List<Lease> leases) {
        this.leases = leases;
    }

    /**
     * Starts recording.
     *
     * @param leases the leases that the work holds
     * @return a watch to close when the work is done
     */
    public static FenceWatch open(List<Lease> leases) {
        FenceWatch watch = new FenceWatch(List.copyOf(leases));
        watch.keys()
                .forEach(key -> WATCHES.merge(
                        key,
                        List.of(watch),
                        (one, other) ->
                                Stream.concat(one.stream(), other.stream()).toList()));
        return watch;
    }

    /**
     * Called by fences when a lease has entered.
     *
     * @param lease any handle of the lease
     */
    public static void entered(Lease lease) {
        count(lease, 1);
    }

    /**
     * Called by fences when a rollback to a savepoint has undone the entry of a lease, and the transaction continues.
     *
     * @param lease any handle of the lease
     */
    public static void undone(Lease lease) {
        count(lease, -1);
    }

    /**
     * Called by fences when the transaction in which a lease has entered was rolled back.
     *
     * @param lease any handle of the lease
     */
    public static void rolledBack(Lease lease) {
        Key key = Key.of(lease);
        WATCHES.getOrDefault(key, List.of()).forEach(watch -> watch.rolledBack.merge(key, 1, Integer::sum));
    }

    private static void count(Lease lease, int entries) {
        Key key = Key.of(lease);
        WATCHES.getOrDefault(key, List.of()).forEach(watch -> watch.entered.merge(key, entries, Integer::sum));
    }

    /** {@return the leases that have entered no fence, or whose entries were all undone} */
    public List<Lease> missing() {
        return leases.stream()
                .filter(lease -> entered.getOrDefault(Key.of(lease), 0) == 0)
                .toList();
    }

    /** {@return the leases that are {@link #missing}, or have entered only in transactions that rolled back} */
    public List<Lease> unmarked() {
        return leases.stream()
                .filter(lease -> entered.getOrDefault(Key.of(lease), 0) <= rolledBack.getOrDefault(Key.of(lease), 0))
                .toList();
    }

    /** {@return the leases whose entries were all undone} */
    public List<Lease> undone() {
        return missing().stream()
                .filter(lease -> entered.containsKey(Key.of(lease)))
                .toList();
    }

    @Override
    public void close() {
        keys().forEach(key -> WATCHES.computeIfPresent(key, (_, watches) -> {
            List<FenceWatch> others =
                    watches.stream().filter(watch -> watch != this).toList();
            return others.isEmpty() ? null : others;
        }));
    }

    private Set<Key> keys() {
        Set<Key> keys = new HashSet<>();
        leases.forEach(lease -> keys.add(Key.of(lease)));
        return keys;
    }
}
