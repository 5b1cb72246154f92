package io.distributedlock.redis.internal.server;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Remembers recent results of a pure function, without a lock. A result replaces another with a similar hash code. */
final class Memo<K, V> {

    private record Entry<K, V>(K key, V value) {}

    /** An entry has only final fields, so a race at most repeats the function. */
    @SuppressWarnings("unchecked")
    private final @Nullable Entry<K, V>[] entries = (Entry<K, V>[]) new Entry<?, ?>[256];

    private final Function<K, V> function;

    Memo(Function<K, V> function) {
        this.function = function;
    }

    V get(K key) {
        int slot = Math.floorMod(key.hashCode(), entries.length);
        Entry<K, V> entry = entries[slot];
        if (entry == null || !entry.key.equals(key)) {
            entry = new Entry<>(key, function.apply(key));
            entries[slot] = entry;
        }
        return entry.value;
    }
}
