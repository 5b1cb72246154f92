package io.distributedlock;

import org.jspecify.annotations.Nullable;

/**
 * A {@link java.util.function.Supplier} that may throw a checked exception.
 *
 * @param <T> what it returns
 * @param <X> what it may throw
 */
@FunctionalInterface
public interface ThrowingSupplier<T extends @Nullable Object, X extends Throwable> extends KotlinBlock<T> {

    /**
     * Does the work.
     *
     * @return its result
     * @throws X if the work fails
     */
    @Override
    T get() throws X;
}
