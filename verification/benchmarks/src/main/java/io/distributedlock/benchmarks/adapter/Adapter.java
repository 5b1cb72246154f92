package io.distributedlock.benchmarks.adapter;

import java.util.Set;
import java.util.function.Function;

/**
 * A lock implementation to measure.
 *
 * @param name the name in options and tables
 * @param store the store that holds its locks
 * @param traits its capabilities
 * @param opener creates a client for a store address, {@code host:port}
 */
public record Adapter(String name, Store store, Set<Trait> traits, Function<String, LockClient> opener) {

    /** A capability or role of an adapter. */
    public enum Trait {
        /** The minimum work that any lock on this store has to do; not a usable lock. */
        BASELINE,
        /** Implemented by this library. */
        OURS,
        /** Each grant has a greater fencing token than the previous one. */
        TOKENS,
        /** Callers wait for a held lock. Without this trait, acquiring a held lock is an error. */
        WAITS
    }

    /** Returns whether the adapter has the trait. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Connects to the store at {@code host:port}. The caller closes the client. */
    public LockClient open(String address) {
        return opener.apply(address);
    }
}
